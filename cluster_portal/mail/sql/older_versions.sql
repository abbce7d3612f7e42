-- Versions 1.0.0 and 1.1.0 wrote only an email's key. This trigger fills occasion, series and kind from it, for the rows
-- that they have stored and for those that they write during an upgrade or after a rollback.
CREATE FUNCTION mail_columns_from_key() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    part text[];
BEGIN
    -- An email that was forgotten or taken back has given up its key.
    IF NEW.key ~ '^(forgotten|taken back):\d+$' THEN
        NEW.occasion := '';
        IF NEW.key LIKE 'forgotten:%' THEN
            NEW.series := '';
            NEW.kind := '';
        END IF;
        RETURN NEW;
    END IF;

    -- A key is the occasion, a colon and the address, which may contain a colon itself.
    IF lower(right(NEW.key, length(NEW."to") + 1)) = lower(':' || NEW."to") THEN
        NEW.occasion := left(NEW.key, -length(NEW."to") - 1);
    ELSE
        NEW.occasion := regexp_replace(NEW.key, ':[^:]*$', '');
    END IF;

    part := string_to_array(NEW.occasion, ':');
    IF part[1] = 'application' AND part[3] = 'applicant_asks' THEN
        NEW.series := 'questions:' || part[2] || ':' || split_part(coalesce(part[4], ''), '-', 1);
        NEW.kind := 'message';
    ELSIF NEW.occasion ~ '^(application|event|call):\d+:' OR NEW.occasion ~ '^member:\d+:step:' THEN
        NEW.series := part[1] || ':' || part[2];
        NEW.kind := part[3];
    ELSIF NEW.occasion ~ '^post:\d+(:call)?$' THEN
        NEW.series := part[1] || ':' || part[2];
        NEW.kind := coalesce(part[3], CASE WHEN NEW.confidential THEN 'invitation' ELSE 'news_post' END);
    ELSIF NEW.occasion ~ '^(memberinvitation|colleague):\d+' THEN
        NEW.series := part[1] || ':' || part[2];
        NEW.kind := 'invitation';
    ELSIF NEW.occasion ~ '^erased:\d+$' THEN
        NEW.series := NEW.occasion;
        NEW.kind := 'erased';
    ELSIF NEW.occasion ~ '^mailing:\d+:test:' THEN
        NEW.kind := 'test';
    END IF;
    RETURN NEW;
END
$$;

-- Later versions write the occasion whenever they write the key.
CREATE TRIGGER queued_by_older_version BEFORE INSERT ON mail_outgoingmail
    FOR EACH ROW WHEN (NEW.occasion = '') EXECUTE FUNCTION mail_columns_from_key();
CREATE TRIGGER key_set_by_older_version BEFORE UPDATE OF key ON mail_outgoingmail
    FOR EACH ROW WHEN (NEW.occasion = OLD.occasion) EXECUTE FUNCTION mail_columns_from_key();

UPDATE mail_outgoingmail SET key = key;
