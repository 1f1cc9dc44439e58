#!lua name=jobs
-- SPDX-License-Identifier: GPL-2.0
--
-- A scheduler for Redis 7 that follows `hbctl workers`. The guide "A monitor and its workers" sets
-- it up. Each function is atomic, and a caller that has missed the answer can repeat the call.
--
--   queue          list: the jobs that wait, each a unique text
--   results        list: each finished job, followed by its result
--   jobs:WORKER    hash: the incarnation that owns each job of this worker
--   workers        set: all workers that have asked for jobs
--   ready:MONITOR  hash: for each worker, the incarnation that may get jobs
--   kept:MONITOR   hash: for each worker, the incarnation that is ready or paused
--   monitors       sorted set: until when the word of each monitor counts
--   last-monitor   the monitor that has last made a worker ready

local PULSE_SECONDS = 15

local function now()
    return tonumber(redis.call('TIME')[1])
end

-- If all pulses have ended, as on the way back to one monitor, the pool must not stop.
local function running_monitors()
    local monitors = redis.call('ZRANGE', 'monitors', now(), '+inf', 'BYSCORE')
    return #monitors > 0 and monitors or {redis.call('GET', 'last-monitor') or nil}
end

-- Whether a running monitor has this incarnation in its hash 'ready' or 'kept'
local function any_monitor_has(hash, worker, incarnation)
    for _, monitor in ipairs(running_monitors()) do
        if redis.call('HGET', hash .. ':' .. monitor, worker) == incarnation then
            return true
        end
    end
    return false
end

-- The jobs of the worker for whose owner matches() is true
local function jobs_of(worker, matches)
    local all, jobs = redis.call('HGETALL', 'jobs:' .. worker), {}
    for i = 1, #all, 2 do
        if matches(all[i + 1]) then
            table.insert(jobs, all[i])
        end
    end
    return jobs
end

-- Jobs stay where they are while any running monitor keeps their owner.
local function give_away(worker, matches)
    local jobs = jobs_of(worker, function(owner)
        return matches(owner) and not any_monitor_has('kept', worker, owner)
    end)
    for _, job in ipairs(jobs) do
        redis.call('HDEL', 'jobs:' .. worker, job)
        redis.call('LPUSH', 'queue', job)
    end
    return #jobs
end

-- The answer has all jobs of the incarnation, so that a lost answer strands no job.
local function hand_out(worker, incarnation, most)
    local jobs = jobs_of(worker, function(owner) return owner == incarnation end)
    redis.call('SADD', 'workers', worker)
    for _, job in ipairs(redis.call('LPOP', 'queue', math.max(most - #jobs, 0)) or {}) do
        redis.call('HSET', 'jobs:' .. worker, job, incarnation)
        table.insert(jobs, job)
    end
    return jobs
end

local function register(name, body)
    redis.register_function(name, function(_, words) return body(unpack(words)) end)
end

-- For the program of a worker

register('take', function(worker, incarnation, most)
    local is_ready = any_monitor_has('ready', worker, incarnation)
    return hand_out(worker, incarnation, is_ready and tonumber(most) or 0)
end)

register('finish', function(worker, incarnation, job, result)
    if redis.call('HGET', 'jobs:' .. worker, job) ~= incarnation then
        return 0
    end
    redis.call('RPUSH', 'results', job, result)
    return redis.call('HDEL', 'jobs:' .. worker, job)
end)

-- For a drain

register('idle', function(worker)
    for _, monitor in ipairs(running_monitors()) do
        if redis.call('HEXISTS', 'ready:' .. monitor, worker) == 1 then
            return 0
        end
    end
    return 1 - redis.call('EXISTS', 'jobs:' .. worker)
end)

-- For the handler

register('ready', function(monitor, worker, incarnation)
    -- A single monitor needs no pulse.
    redis.call('ZADD', 'monitors', 'NX', '+inf', monitor)
    redis.call('SET', 'last-monitor', monitor)
    redis.call('HSET', 'ready:' .. monitor, worker, incarnation)
    redis.call('HSET', 'kept:' .. monitor, worker, incarnation)
    return give_away(worker, function(owner) return owner ~= incarnation end)
end)

register('paused', function(monitor, worker)
    return redis.call('HDEL', 'ready:' .. monitor, worker)
end)

-- A monitor that has never heard the program names no incarnation.
register('lost', function(monitor, worker, incarnation)
    local function is_lost(owner) return incarnation == '' or owner == incarnation end
    if is_lost(redis.call('HGET', 'kept:' .. monitor, worker)) then
        redis.call('HDEL', 'ready:' .. monitor, worker)
        redis.call('HDEL', 'kept:' .. monitor, worker)
    end
    return give_away(worker, is_lost)
end)

-- For each of several monitors. It frees the jobs that only a silent monitor has kept, but not
-- those of a worker that this monitor has paused, because that worker may have a new incarnation.
register('pulse', function(monitor)
    -- The name of the single monitor before would keep its workers for ever.
    redis.call('ZREMRANGEBYSCORE', 'monitors', '+inf', '+inf')
    redis.call('ZADD', 'monitors', now() + PULSE_SECONDS, monitor)
    for _, worker in ipairs(redis.call('SMEMBERS', 'workers')) do
        if redis.call('HGET', 'ready:' .. monitor, worker) ==
            redis.call('HGET', 'kept:' .. monitor, worker) then
            give_away(worker, function() return true end)
        end
    end
end)
