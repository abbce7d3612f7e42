<?xml version="1.0" encoding="utf-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02">
  <BkToCstmrStmt>
    <GrpHdr>
      <MsgId>EXAMPLE-{{ end }}</MsgId>
      <CreDtTm>{{ end }}T23:59:59</CreDtTm>
    </GrpHdr>
    <Stmt>
      <Id>EXAMPLE-{{ end }}</Id>
      <CreDtTm>{{ end }}T23:59:59</CreDtTm>
      <FrToDt>
        <FrDtTm>{{ start }}T00:00:00</FrDtTm>
        <ToDtTm>{{ end }}T23:59:59</ToDtTm>
      </FrToDt>
      <Acct><Id><IBAN>{{ iban }}</IBAN></Id></Acct>
      {% for entry in entries %}
        <Ntry>
          <Amt Ccy="{{ entry.currency }}">{{ entry.amount|stringformat:".2f" }}</Amt>
          <CdtDbtInd>{{ entry.is_debit|yesno:"DBIT,CRDT" }}</CdtDbtInd>
          <Sts>BOOK</Sts>
          <BookgDt><Dt>{{ entry.day.isoformat }}</Dt></BookgDt>
          <AcctSvcrRef>{{ entry.reference }}</AcctSvcrRef>
          <NtryDtls>
            <TxDtls>
              <RltdPties>
                {% with party=entry.is_debit|yesno:"Cdtr,Dbtr" %}
                  <{{ party }}><Nm>{{ entry.name }}</Nm></{{ party }}>
                  <{{ party }}Acct><Id><IBAN>{{ entry.iban }}</IBAN></Id></{{ party }}Acct>
                {% endwith %}
              </RltdPties>
              <RmtInf><Ustrd>{{ entry.purpose }}</Ustrd></RmtInf>
            </TxDtls>
          </NtryDtls>
        </Ntry>
      {% endfor %}
    </Stmt>
  </BkToCstmrStmt>
</Document>
