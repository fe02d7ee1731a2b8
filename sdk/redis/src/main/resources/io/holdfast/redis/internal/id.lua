-- Stores the ID of the fence unless there is one, and returns the stored ID.
-- KEYS[1] its key     ARGV[1] the proposed ID
local id = redis.call('GET', KEYS[1])
if not id then
  redis.call('SET', KEYS[1], ARGV[1])
end
return {id or ARGV[1]}
