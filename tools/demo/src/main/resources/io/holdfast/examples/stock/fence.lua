-- KEYS[1] the article, a hash with free, held and sold: article:{7}
-- KEYS[2] the mark of this branch: fence:{7}:GID:BRANCH, where BRANCH has %25 for % and %3A for :
-- ARGV[1] the operation     ARGV[2] pieces     ARGV[3] seconds to keep a finished mark; 0 for ever
local op, keep_seconds = ARGV[1], ARGV[3]
local table_of = {
  try = {none = {'RAN', 'tried'}, tried = {'ALREADY_DONE'}, confirmed = {'ALREADY_DONE'},
    cancelled = {'REFUSED'}, never_tried = {'REFUSED'}},
  confirm = {none = {'NOT_TRIED'}, tried = {'RAN', 'confirmed'}, confirmed = {'ALREADY_DONE'}},
  cancel = {none = {'EMPTY', 'never_tried'}, tried = {'RAN', 'cancelled'}, cancelled = {'ALREADY_DONE'},
    never_tried = {'EMPTY'}},
  action = {none = {'RAN', 'acted'}, acted = {'ALREADY_DONE'}, compensated = {'REFUSED'}, never_acted = {'REFUSED'}},
  compensate = {none = {'EMPTY', 'never_acted'}, acted = {'RAN', 'compensated'}, compensated = {'ALREADY_DONE'},
    never_acted = {'EMPTY'}}
}
local moves = {
  try = {'free', 'held'}, confirm = {'held', 'sold'}, cancel = {'held', 'free'},
  action = {'free', 'sold'}, compensate = {'sold', 'free'}
}
-- The largest exact number: the script would change greater amounts.
local most = 9007199254740991
-- Reads a whole number in the form that Redis accepts, so neither '1.0' nor '01'; nil for any other text.
local function whole(text, least)
  local number = string.match(text, '^%-?[1-9]%d*$') and tonumber(text) or text == '0' and 0
  return number and number >= least and number <= most and number or nil
end
local pieces = whole(ARGV[2], 1)
if not table_of[op] or not pieces or not whole(keep_seconds, 0) then
  return redis.error_reply('ERR malformed call: allowed are an operation, whole pieces from 1 on, whole seconds from 0 on')
end

-- Returns without a change. The HDEL has no effect, but fails on a replica, whose marks may be outdated.
local function unchanged(result)
  redis.call('HDEL', KEYS[2], 'none')
  return result
end
local mark = redis.call('HMGET', KEYS[2], 'state', 'pieces')
local result, after = unpack(table_of[op][mark[1] or 'none'] or {'CONFLICT'})
-- All checks come before the first write, because Redis does not undo the writes of a script.
if result == 'RAN' then
  pieces = mark[2] and whole(mark[2], 1) or not mark[2] and pieces
  local from, to = unpack(moves[op])
  local amounts = redis.call('HMGET', KEYS[1], from, to)
  local there, beyond = whole(amounts[1] or '0', -most), whole(amounts[2] or '0', -most)
  if not pieces or not there or not beyond or beyond + pieces > most then
    return redis.error_reply('ERR ' .. from .. ', ' .. to .. ' or the pieces of the mark are not whole numbers up to 2^53')
  end
  if there < pieces then
    return unchanged('REJECTED')
  end
  redis.call('HINCRBY', KEYS[1], from, -pieces)
  redis.call('HINCRBY', KEYS[1], to, pieces)
end
if not after then
  return unchanged(result)
end
redis.call('HSET', KEYS[2], 'state', after, 'pieces', pieces)
if keep_seconds ~= '0' and after ~= 'tried' and after ~= 'acted' then
  redis.call('EXPIRE', KEYS[2], keep_seconds)
end
return result
