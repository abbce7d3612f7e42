"""Words that the interface must not use, each with its replacement.

`tests/catalogue.py` looks for them. The lists name mistakes that were corrected in copy edits, so that they do not come
back.
"""

import re
from collections.abc import Iterator

LITHUANIAN = {
    r"\b[Nn]epiln\w+": "ne visas, ne iki galo",
    r"\b[Tt]eisin\w+ pavadinim\w+": "juridinio asmens pavadinimas",
    r"\b[Nn]iekas ne\w+(?:ta|ti|tas)\b": "nieko (nieko neišsaugota)",
    r"\blaid(?:a|os|ą)\b": "redakcija",
    r"\bbalsavimo teis\w+": "balso teisė",
    r"\bteisę balsuoti turin\w+": "balso teisę turintys",
    r"\bInteresas\b": "nusišalinimo priežastis",
    r"\buž kurį balsuojama": "kurio vardu balsuojama",
    r"\bkam ir kuo didžiuo\w+": "ką ir kam gamina ir kuo didžiuojasi",
    r"\b[Žž]emiau\b": "toliau",
    r"\btarp šakų": "tarp pramonės šakų",
    r"\bkol balsuosite": "kol nebalsavote ir balsavimas nesibaigė",
    r"\bpakeliui\b": "nukopijuota ne visa",
    r"\bpaprieštara\w+": "nesutiko",
    r"\bprašym\w+ turi būti išspręst\w+": "išnagrinėtas",
    r"\b[Uu]žbai[gk]\w* (?:prašymą|kaip atmest\w+)": "atmesti prašymą",
    r"\bPabandykite mažiau": "įrašykite mažiau",
    r"\bKažkas, tikimės": "šis adresas nurodytas…",
    r"\bdviem veiksniais\b|[Dd]viejų veiksnių": "prisijungimas dviem žingsniais",
    r"[Nn]arystės mokes\w+": "nario mokestis",
    r"[Ss]prendimo taisykl\w+": "narių priėmimo tvarka",
    r"[Oo]rganizacijos rūš\w+": "organizacijos tipas",
    r"\bNušalinti mano": "nusišalinti",
    r"\bĮsigalioti": "patvirtinti (veiksmažodis yra negalininkinis)",
    r"\bko nors trūksta": "kai ko trūksta",
    r"\bsustabdy\w+ laišk\w+|\blaišk\w+ (?:bus )?sustabdy\w+": "nebesiųsti, siuntimas atšauktas",
    r"\bNr\. ": "nepertraukiamas tarpas po „Nr.“",
    r"\d m\.|\d d\.|\bm\. (?:sausio|vasario|kovo|balandžio|gegužės|birželio|liepos|rugpjūčio|rugsėjo|spalio|"
    r"lapkričio|gruodžio) \d": "nepertraukiami tarpai datoje, kaip formats.py",
    r"\bjos nebeatstovauja|apie \w+ \w+ nebesprendžia|[Pp]rie „(?:Siunčiami|Laiškų)": "jai, dėl, skiltyje",
    r"nebegal\w+ [^.;]*nesutikti|negal[ėi]\w* [^.;]*nesutikti|\bprieštarau\w+": "pareikšti nesutikimą, nesutikti",
    r"\b[Nn]iekas (?:\w+ )?(?:ne|nebe)laukia|[Kk]as (?:laukia manęs|Jūsų laukia)|(?:juodraštis"
    r"|prašymas) laukia(?! atsakymo)|Prašymas laukia Jūsų": ("reikia atlikti, atsakyti nebereikia"),
    r"\bniekas ne\w+(?:ama|oma|iama)\b|%\(count\)d k\.|ištrint\w+ %\(count\)s\.": "nieko ne…, kartus, įrašų",
    r"\bdirb\w+ su (?:prašym|įraš|tuo)|su (?:tokiais įrašais|tuo) nebe?dirba": "pildyti, tvarkyti",
    r"(?:[Oo]rganizacijos|[Nn]ario|[Jj]os|Jūsų) žmon\w+": "atstovai",
    r"iškeliau|persigalvojo|pusiaukel|dar neatėjo|\bgyvai\b|savo reikalus|juo pasirūpins": (
        "paprastai: atšaukė, asmeniškai, veikla"
    ),
    r"kas jo padaryta|neatima iš savęs|kurio balso trūktų|^To, su kuo|Kas dirba visose srityse, nustato"
    r"|^Ko portale nėra|gavusiems lieka pagal ją|neatiduoti balsai": ("veiksnys, tarinys, papildinys"),
    r"\b[Aa]tidar\w+|\b[Uu]ždarykite\b|\b[Pp]rie darbastalio|[Pp]alik?o klasterį|posėdžio diena|užklausos dėl"
    r"|\biškart\b|Įrašykite savo slaptažodį|(?:^|[.:] )(?:To atšaukti|Atšaukti to|[Aa]tšaukti nebus)": (
        "atverti, užverti, darbastalyje, išstoti, data, prašymas, iš karto, įvesti"
    ),
    r"\b(?:[Oo]rganizacija|[Pp]askyr(?:a|os)) su (?:šiuo|tokiu)": "kurios toks kodas, šiuo adresu",
    r"paieškos kvietim|[Aa]tsak\w+ į (?:šį )?kvietim|[Rr]engin\w+ (?:ir|ar|arba) kvietim": "partnerių paieška",
    r"[Kk]vietim\w+ (?:jau )?(?:bus )?(?:pasi)?bai[gk]|[Bb]aig\w+ kvietim": "partnerių paieška",
    r"(?:[Kk]aip|gali|norą|prašymą) prisijungti prie klasterio|[Kk]odėl nori\w* prisijungti": "tapti nariu",
    r"Kas to ieško|Kas tai siūlo": "nariai, kuriems to reikia; nariai, kurie tai tiekia",
    r"\bTai padarė\b|vardu įrašyta:|balsas įrašytas:": "kas ką padarė: balsavo „už“",
    r"[Aa]tsakymas ateis|ateis ir atsakymas": "atsakymą gausite",
    r"kitas paveikslėlis$": "naujas logotipas",
    r"[Kk]ą nariai įsipareigoja": "narių įsipareigojimai",
    r"lietuviškos raidės nesvarbios": "įrašykite kitą arba trumpesnį žodį",
    r"Išsaugoti ir grįžti prie prašymo": "išsaugoti ir tęsti vėliau",
    r"kuriuo esate žinomi": "trumpas pavadinimas",
    r"\bir arba\b": "du sakiniai",
    r"^Vieta skirta$": "registracija patvirtinta",
    r"Užpildyta dalių:": "užpildyta 10 iš 11 dalių",
    r"[Pp]radė(?:ti|jote) (?:naują |kitą |atskirą )?prašymą": "pildyti prašymą",
}
ENGLISH = {
    r"\b[Ee]-mails?\b": "email",
    r"\b[Mm]ails\b": "emails",
    r"\b(?:[Aa]|[Tt]he|[Tt]his|[Tt]hat|[Ee]very|[Ee]ach|[Oo]ne|[Nn]o|first|old|chosen|\)[sd]) mail\b(?! server)": (
        "email"
    ),
    r"\b[Mm]ailed\b": "emailed, sent",
    r"\banew\b": "again",
    r"\blook\w* (?:it |them |your application |the application )?through\b": "review, check",
    r"\bslip\b": "typo",
    r"\bawaits?\b": "is waiting for",
    r"\bshipped\b": "default",
    r"\b[Rr]eason of\b": "reason for",
    r"\bstands? in the minutes\b": "is recorded in the minutes",
    r"\b(?:give|gave) (?:the|this) draft up\b": "discard",
    r"\b[Aa]nonymise\w*": "erase personal data",
    r"\b(?:in|to) the admin\b": "at the coordinator's desk",
    r"\b[Ss]omebody, we hope": "a plain sentence",
    r"\bmended\b": "fixed",
    r"(?<!Legal )\bBasis:": "Legal basis:",
    r"\b[Tt]wo-step\b|\b[Tt]wo-factor log-in\b": "two-factor authentication",
    r"(?<=\w)'(?!ve sent|ll send)(?=\w)|s'(?=\s)": "’",
    r"\bgoes on\b|\bgo on with\b": "continues, continue",
    r"^To who\b|(?:^|\. )Who (?:has|was) |Then those get it as well who": "anyone who, people who",
    r"(?<!There )\bis no (?:VAT|founder)\b|is none of|\b(?:is|are|it) (?:called )?so already|no longer so\b"
    r"|leave it so|called almost": ("is not a, already has"),
    r"\bvotes? for(?: \(|\.| than)": "vote in favour",
    r"keeps? of you|[Ll]og in by|\bin a meeting\b|^By how many days": "about you, log in with, at a meeting",
    r"study institution|\bowners?\b|^mark$|\ba new mark\b|^A new mark$|for a mark\b|contact, mark": (
        "higher education institution, main representative, logo"
    ),
    r"^The application is (?:rejected|withdrawn)\. This|^The minutes are written; |becomes member no"
    r"|^A news post is published|a week and a day before|[Ss]top the change|change (?:has been|was not) stopped"
    r"|stop this change": ("will be, undo the change"),
    r"^Of a member |\. About spam no |What can wait you|\. Of tries |^Whoever works on everything"
    r"|takes this right from themselves|To the member that stays move|cannot become those of one": (
        "subject, verb, object"
    ),
    r"\b[Bb]egin (?:an|a|another|at|with|a separate)\b|Ready to begin|^You can begin|to begin this": "start",
    r"[Nn]othing waits|^Waiting for me$|the draft waits|\bwaits? for (?:you|the|your)|they wait|wait to be": (
        "to do, needs your decision"
    ),
    r"\b(?:[Tt]akes?|[Tt]ook|[Tt]aken) (?:this |it |that |them |the \w+ |its \w+ )?back": (
        "withdraw, unpublish, readmit, cancel"
    ),
    r"\bmissing votes?\b|founder’s vote is missing": "once the result is clear",
    r"\b[Ii]ts people|’s (?:own )?people|people of (?:the|your) organisation|your people|The people of the": (
        "representatives"
    ),
    r"\bstands? (?:on|with|too|for it|alone)\b|how it stands|\blies ahead|for ever$|for ever[;,.]"
    r"|\bholds? (?:from|for|what|more|no)\b|longer holds|still holds": ("appears, is valid, contains, always"),
    r"^Give a (?:day|year)|give (?:today|that day|the company)|\bin digits\b|^Say ": "enter a date, describe",
    r"worked through|laid out|all the same|All else|sent away|last word": "processed, set up, anyway, everything else",
    r"\b(?:is|are|all of it is|still) right\b(?! there)|^[Kk]ind of organisation": "correct, type",
    r"^[Ss]eeks$|^Looks for$|^We look for$": "looking for",
    r"[Ww]hoever runs the server|who runs the server|[Cc]ome back tomorrow|press (?:again|the button)": (
        "the server administrator, try again tomorrow"
    ),
    r"^Who (?:looks for|offers) this": "members who need this, members who supply this",
    r"another needs comes first|\bThe nearest:": "matches are listed first, closest results",
    r"to which it answers|answer will come": "they will reply, replies will go to",
    r"Enter it, and\b": "enter it to",
    r"\bTell it to nobody": "do not share it",
    r"\b[Ee]vents (?:and|or) calls\b|^Open call\b": "events and partner searches, partners wanted",
    r"\b(?:[Aa]|[Tt]he|[Nn]ew|[Oo]pen) calls?\b|^Calls?$|[Cc]alls? for partners": "partner search",
    r"[Pp]urpose of the payment": "payment reference",
    r"answer by the link": "log in to respond",
    r"\bsees to\b": "arranges",
    r"This address was entered to register": "one more step to register",
    r"^Waits for\b|^Withdraw it$": "awaiting approval, cancel request",
    r"^another picture$": "new logo",
    r"has this on record|\} did this\b|Your vote is recorded": "who did what: voted in favour",
    r"\bmembers undertake\b": "members’ obligations",
    r"\b[Yy]ear of foundation\b": "year founded",
    r"Lithuanian letters do not matter": "try a different or shorter word",
    r"Save and go back to the application": "save and continue later",
    r"\b[Vv]otes? for (?:the|a|that) founder": "vote on behalf of",
    r"\b[Dd]ecision rule": "joining rules",
    r"\b(?:is|was|be|been) excluded\b": "expelled",
}


def faults(words: dict[str, str], text: str) -> Iterator[str]:
    """Yield "word → replacement" for each pattern of `words` that occurs in `text`."""
    for pattern, instead in words.items():
        if found := re.search(pattern, text):
            yield f"{found.group()!r} → {instead}"
