-- The little grammar that tells what a Lithuanian or English phrase is about.

-- A bare text with the names of processes in place of their verbs and their workers, as the vocabulary has them:
-- „suviriname“, „suvirinti“ and „suvirintojai“ become „suvirinimas“.
CREATE FUNCTION with_process_nouns(text) RETURNS text LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    irregular CONSTANT jsonb := '{"pjau": "pjovimas", "lenk": "lenkimas", "grez": "grezimas", "lie": "liejimas",
        "siu": "siuvimas", "vez": "vezimas", "daz": "dazymas", "lankst": "lankstymas", "pjaust": "pjaustymas",
        "karp": "karpymas", "val": "valymas", "remont": "remontas"}';
    words text[] := string_to_array(public.bare($1), ' ');
    root text;
BEGIN
    FOR place IN 1..cardinality(words) LOOP
        IF words[place - 1] IN ('can', 'to') AND words[place] = ANY ('{weld,mill,turn,bend,paint,grind,drill}') THEN
            words[place] := words[place] || 'ing';
        END IF;
        CONTINUE WHEN words[place] !~ '(ti|[ao]me|toj\w{1,3})$';
        -- In „cinkuoti varžtai“, what looks like a verb only describes the next word.
        CONTINUE WHEN words[place] LIKE '%ti' AND words[place + 1] LIKE '%ai';
        root := substring(words[place] FROM '^(?:nu|is|pa|su)?(\w+?)(?:(?:y|uo)?(?:ti|toj\w+)|ome|(?:[ijnv]|uoj)?ame)$');
        IF irregular ? root THEN
            words[place] := irregular ->> root;
        ELSE
            words[place] := regexp_replace(words[place], '^(?:nu|is|pa(?=gam))?(\w{3,})in(ti|ame|toj\w+)$', '\1inimas');
            words[place] := regexp_replace(words[place], '^(?:nu|is|su)?(\w{3,})uo(ti|jame|toj\w+)$', '\1avimas');
        END IF;
    END LOOP;
    RETURN array_to_string(words, ' ');
END $$;

-- The bare words of a phrase, without a standard's edition and the words that would fit any offer or need.
CREATE FUNCTION telling_words(phrase text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    general CONSTANT text := '^((iesk|reik|paslaug|partner|tiekej|tiekim|subrangov|gamyb|gaminim|skub|sprendim)\w*'
        '|darb(ai|u|us)|irengim(as|o)|cech(as|o)|solutions?|shops?'
        '|(service|supplier|manufacturer|producer|provider|maker|subcontractor|vendor|work|need)s?|compan(y|ies)|imones?'
        '|manufactur(e|ing)|production|making|supply|looking|seeking|needed|wanted|required|urgent(ly)?|we|an?|the)$';
BEGIN
    RETURN ARRAY(
        SELECT word FROM string_to_table(public.with_process_nouns(regexp_replace(phrase, ':\d{4}', '', 'g')), ' ') AS word
        WHERE word !~ general);
END $$;

-- Whether a bare word names work that is another trade for each thing: who repairs pumps does not repair roofs.
CREATE FUNCTION needs_an_object(word text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN word ~ ('^((remont|restauravim|modernizavim|montavim|surinkim|prieziur|aptarnavim|servis|nuom|prekyb|pardavim'
        '|projektavim|dizain|mokym|kurs|bandym|testavim|valym|statyb)(as|a|ai|o|os|u)|repairs?|installation|maintenance'
        '|servicing|assembly|rent(al)?|hire|trade|design|training|courses|testing|tests|cleaning|construction)$');
END $$;

-- The telling words of a phrase up to its circumstances, which begin with a preposition or a word in an oblique case:
-- "boxes for furniture" and „dėžės baldams“ both give only the boxes.
CREATE FUNCTION core_words(phrase text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    prepositions CONSTANT text[] :=
        '{is,su,be,i,iki,nuo,pagal,ant,per,po,prie,pries,before,after,without,of,for,in,on,to,up,with,from,by,at,near,according}';
    -- Some English plurals look like Lithuanian datives.
    oblique CONSTANT text := '^(?!systems|programs|\w*(ea|oo)ms)\w{3,}([aeo]ms|ais|[eo]mis|[eouy]je|uose|iam|ui)$';
    word text;
    core text[] := '{}';
BEGIN
    -- A remark after a bracket or a dash, and a closing name such as „Kaune“ or "EPAL", are circumstances too.
    phrase := regexp_replace(phrase, '(?<=\w)( ?\(| [-–—] ).*|(?<= [[:lower:]]{3,})( [[:upper:]]\S*)+$', '');
    FOREACH word IN ARRAY public.telling_words(regexp_replace(phrase, '[&/]|, (?=[[:lower:]])', ' and ', 'g')) LOOP
        IF word = ANY (prepositions) THEN
            EXIT WHEN core <> '{}';
        ELSE
            -- Of „partneris milteliniam dažymui“, only oblique words are left.
            EXIT WHEN word ~ oblique AND core[cardinality(core)] !~ oblique;
            core := core || word;
        END IF;
    END LOOP;
    RETURN core;
END $$;

-- The bare words that say what a phrase is about: the work that it names, or else its last noun. „Rėmų dažymas“ is about
-- painting, and „dažymo įranga“ about equipment. A list such as "milling and turning" has several.
CREATE FUNCTION main_words(phrase text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
DECLARE
    conjunctions CONSTANT text[] := '{ir,bei,ar,arba,and,or}';
    -- English has no case that tells "welding frames" from "welding gas", so the means of work are listed.
    means CONSTANT text := '^(equipment|machine(ry)?|line|robot|tool|cutter|insert|wheel|disc|wire|gas(es)?|material'
        '|consumable|supplie|booth|oven|gun|software|system|table|fixture|helmet|electrode|fluid|oil|ink|powder|paste)s?$';
    words text[] := ARRAY(
        SELECT word FROM unnest(public.core_words(phrase)) AS word WHERE word !~ '\d|^([cm]?m|kg|t|x|vnt)$');
    last_word text := words[cardinality(words)];
    word text;
    ends_item boolean;
    work text;
    works text[];
    things text[] := '{}';
BEGIN
    FOR place IN 1..cardinality(words) LOOP
        word := words[place];
        ends_item := coalesce(words[place + 1] = ANY (conjunctions), true);
        IF word ~ '\w{3}([iy]mas|ing)$' OR (ends_item AND public.needs_an_object(word)) THEN
            work := word;
        ELSIF word ~ means AND words[place - 1] LIKE '%ing' THEN
            work := NULL;
        END IF;
        CONTINUE WHEN NOT ends_item;
        IF work IS NOT NULL THEN
            works := works || work;
        -- In „rėmų gamyba ir dažymas“, making the frames is work too.
        ELSIF strpos(public.bare(phrase), word || ' gamyba ') > 0 THEN
            works := works || word;
        -- „Varžtai ir veržlės“ are two things, but „plieno ir vario lakštai“ only one.
        ELSIF word LIKE '%ai' OR word LIKE '%es' OR right(word, 1) = right(last_word, 1) THEN
            things := things || word;
        END IF;
        work := NULL;
    END LOOP;
    RETURN coalesce(works, things);
END $$;

-- Whether a phrase ends in equipment for some work, as „dažymo įranga“ does.
CREATE FUNCTION is_equipment(phrase text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN public.bare(phrase) ~ '[iy]mo (\w+iu )?(iranga|irenginiai|irankiai|stakles|masinos|linijos|aparatai)$';
END $$;

-- Whether a Lithuanian clause says what its writer does not do, or wants from others.
CREATE FUNCTION offers_nothing(clause text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE
AS $$
BEGIN
    RETURN public.bare(clause)
        ~ '\m(ne(be)?(atlieka|teikia|gamina|siulo|daro|vykdo|dirba|uzsiima|prekiauja)(me)?|ieskome|mums reikia(?! tik\M))\M';
END $$;
