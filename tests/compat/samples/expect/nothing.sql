-- A text may stand in double quotes, and a file may have several statements.
SELECT 'Nobody asked for /a.' WHERE NOT EXISTS (SELECT 1 FROM operations WHERE path = "/a");
SELECT 'Somebody asked for /b.' FROM operations WHERE "path" = '/b';
SELECT 'No message was recorded.' WHERE NOT EXISTS (SELECT 1 FROM v_messages);
