-- Without faults, the first elections may collide, but then one server goes on leading.
SELECT printf('Nothing went wrong, and yet %d elections were won.  A leader has to say often enough that it is there, and must not stand for election itself.', count(*)), max(seq) AS last_seq
FROM v_observations
WHERE observation = 'leads'
HAVING count(*) > 4;
