<?xml version='1.0' encoding='utf-8'?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02">
 <BkToCstmrStmt>
  <GrpHdr>
   <MsgId>EXAMPLE-2026-12-23</MsgId>
   <CreDtTm>2026-12-23T23:59:59</CreDtTm>
  </GrpHdr>
  <Stmt>
   <Id>EXAMPLE-2026-12-23</Id>
   <CreDtTm>2026-12-23T23:59:59</CreDtTm>
   <FrToDt>
    <FrDtTm>2026-12-13T00:00:00</FrDtTm>
    <ToDtTm>2026-12-23T23:59:59</ToDtTm>
   </FrToDt>
   <Acct>
    <Id>
     <IBAN>LT121000011101001000</IBAN>
    </Id>
   </Acct>
   <Ntry>
    <Amt Ccy="EUR">600.00</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-14</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000009</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Dbtr>
        <Nm>UAB „Pavyzdinė gamykla“</Nm>
       </Dbtr>
       <DbtrAcct>
        <Id>
         <IBAN>LT349999900000000007</IBAN>
        </Id>
       </DbtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>Nario mokestis pagal pranešimą MP-2026-009</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
   <Ntry>
    <Amt Ccy="EUR">850.00</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-15</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000008</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Dbtr>
        <Nm>UAB „Dešimtoji mikrono“</Nm>
       </Dbtr>
       <DbtrAcct>
        <Id>
         <IBAN>LT939999900000000012</IBAN>
        </Id>
       </DbtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>Skola ir nario mokestis: MP-2024-001 ir MP-2026-008</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
   <Ntry>
    <Amt Ccy="EUR">85.00</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-16</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000007</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Dbtr>
        <Nm>Pavyzdinė kolegija</Nm>
       </Dbtr>
       <DbtrAcct>
        <Id>
         <IBAN>LT699999910000000007</IBAN>
        </Id>
       </DbtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>Už seminaro dalyvį</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
   <Ntry>
    <Amt Ccy="EUR">500.00</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-17</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000006</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Dbtr>
        <Nm>UAB „Kampas prie kampo“</Nm>
       </Dbtr>
       <DbtrAcct>
        <Id>
         <IBAN>LT129999900000000015</IBAN>
        </Id>
       </DbtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>MP-2026-007</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
   <Ntry>
    <Amt Ccy="EUR">640.18</Amt>
    <CdtDbtInd>DBIT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-18</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000005</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Cdtr>
        <Nm>Koordinatorė (pavyzdys)</Nm>
       </Cdtr>
       <CdtrAcct>
        <Id>
         <IBAN>LT269999910000000005</IBAN>
        </Id>
       </CdtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>Darbo užmokestis</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
   <Ntry>
    <Amt Ccy="EUR">150.00</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-19</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000004</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Dbtr>
        <Nm>UAB „Šeštoji ašis“</Nm>
       </Dbtr>
       <DbtrAcct>
        <Id>
         <IBAN>LT239999900000000011</IBAN>
        </Id>
       </DbtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>Dalis nario mokesčio, MP-2026-004</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
   <Ntry>
    <Amt Ccy="USD">400.00</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-20</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000003</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Dbtr>
        <Nm>Example Trading Inc.</Nm>
       </Dbtr>
       <DbtrAcct>
        <Id>
         <IBAN>LT809999910000000003</IBAN>
        </Id>
       </DbtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>Conference</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
   <Ntry>
    <Amt Ccy="EUR">1200.00</Amt>
    <CdtDbtInd>CRDT</CdtDbtInd>
    <Sts>BOOK</Sts>
    <BookgDt>
     <Dt>2026-12-21</Dt>
    </BookgDt>
    <AcctSvcrRef>PVZ000002</AcctSvcrRef>
    <NtryDtls>
     <TxDtls>
      <RltdPties>
       <Dbtr>
        <Nm>UAB „Medžio raštas“</Nm>
       </Dbtr>
       <DbtrAcct>
        <Id>
         <IBAN>LT829999900000000016</IBAN>
        </Id>
       </DbtrAcct>
      </RltdPties>
      <RmtInf>
       <Ustrd>Klasterio nario mokestis</Ustrd>
      </RmtInf>
     </TxDtls>
    </NtryDtls>
   </Ntry>
  </Stmt>
 </BkToCstmrStmt>
</Document>