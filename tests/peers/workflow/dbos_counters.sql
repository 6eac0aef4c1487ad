-- The counters of dbos_service.mjs. DBOS repeats a step that a crash has interrupted, so each addition is recorded with its result.
CREATE TABLE counters (id text PRIMARY KEY, total int NOT NULL) WITH (fillfactor = 50);  -- updates stay in their page
CREATE TABLE additions (workflow text, step int, total int NOT NULL, PRIMARY KEY (workflow, step));

CREATE FUNCTION add_once(workflow_id text, step_id int, counter text, amount int) RETURNS int LANGUAGE plpgsql AS $$
DECLARE result int;
BEGIN
  SELECT total INTO result FROM additions WHERE workflow = workflow_id AND step = step_id;
  IF FOUND THEN RETURN result; END IF;
  INSERT INTO counters AS c VALUES (counter, amount) ON CONFLICT (id) DO UPDATE SET total = c.total + amount RETURNING total INTO result;
  INSERT INTO additions VALUES (workflow_id, step_id, result);
  RETURN result;
END $$;
