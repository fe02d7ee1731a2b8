-- Writes to a key without changing it, because WAIT covers only what precedes the last write of its own connection.
-- KEYS[1] a string, a hash, or a missing key
if redis.call('TYPE', KEYS[1]).ok == 'string' then
  redis.call('APPEND', KEYS[1], '')
else
  -- A deletion first, so that a full Redis accepts the write.
  redis.call('HDEL', KEYS[1], '')
  redis.call('HSET', KEYS[1], '', '')
  redis.call('HDEL', KEYS[1], '')
end
return {}
