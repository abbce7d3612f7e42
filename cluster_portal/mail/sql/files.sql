-- A worker of version 1.1.0 or older would send an email without its files. Such a worker runs for a moment during an
-- upgrade, and after a rollback. This trigger refuses its claim, so that the email waits for a worker that says that it
-- attaches files (claims.py).
CREATE FUNCTION mail_refuse_claim_without_files() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('portal.attaches_files', true) IS DISTINCT FROM 'on'
        AND EXISTS (SELECT FROM mail_content_files WHERE content_id = NEW.content_id)
    THEN
        RAISE 'Email % has attachments, which this version cannot send. Upgrade, or delete the email.', NEW.id;
    END IF;
    RETURN NEW;
END
$$;

CREATE TRIGGER claimed_by_older_version BEFORE UPDATE OF status ON mail_outgoingmail
    FOR EACH ROW WHEN (OLD.status = 'queued' AND NEW.status = 'sending')
    EXECUTE FUNCTION mail_refuse_claim_without_files();
