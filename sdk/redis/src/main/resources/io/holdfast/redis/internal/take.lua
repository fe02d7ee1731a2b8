-- Stops the current owner from changing an account. Returns the fields of the account and of its journal as they were before.
-- KEYS[1] the account     KEYS[2] its journal     ARGV[1] the new owner, empty for clients without a log; absent to read only
local before = {redis.call('HGETALL', KEYS[1]), redis.call('HGETALL', KEYS[2])}
if ARGV[1] and #before[1] > 0 then
  local owner = redis.call('HGET', KEYS[1], 'log')
  redis.call('HDEL', KEYS[1], 'log')
  if ARGV[1] ~= '' then
    redis.call('HSET', KEYS[1], 'log', ARGV[1])
    -- The journal describes the account only as long as both name the same owner.
    if owner and redis.call('HGET', KEYS[2], 'owner') == owner then
      redis.call('HSET', KEYS[2], 'owner', ARGV[1])
    end
  end
end
return before
