// Converts the settings of topics and groups. The server checks their ranges.
import { checkChoice, checkInteger, checkNoOthers } from './checks';
import type { GroupSettings, TopicSettings } from './options';
import * as pb from './proto';

export function topicRequest(name: string, settings: TopicSettings): pb.CreateTopicRequest {
  const { retention, ttl, deduplicationWindow, ...plain } = settings;
  const { partitions, retentionBytes, messageBytesMax, keepUnsettled, deleteSettled, ...others } = plain;
  checkNoOthers(others);
  const config = {
    retention: pb.fromMillis('retention', retention),
    ttl: pb.fromMillis('ttl', ttl),
    deduplicationWindow: pb.fromMillis('deduplicationWindow', deduplicationWindow),
    retentionBytes: integer('retentionBytes', retentionBytes, Number.MAX_SAFE_INTEGER),
    messageBytesMax: integer('messageBytesMax', messageBytesMax),
    keepUnsettled,
    deleteSettled,
  };
  return { name, partitions: integer('partitions', partitions), config };
}

export function groupSettings(settings: GroupSettings): pb.GroupSettings {
  const { lease, backoff, backoffMax, ...plain } = settings;
  const { filter, maxAttempts, afterLastAttempt, brakePercent, rateLimit, concurrencyLimit, ...others } = plain;
  checkNoOthers(others);
  if (afterLastAttempt !== undefined) checkChoice('afterLastAttempt', afterLastAttempt, ['DEAD_LETTER', 'PARK_KEY']);
  return {
    lease: pb.fromMillis('lease', lease),
    backoff: pb.fromMillis('backoff', backoff),
    backoffMax: pb.fromMillis('backoffMax', backoffMax),
    maxAttempts: integer('maxAttempts', maxAttempts),
    brakePercent: integer('brakePercent', brakePercent),
    concurrencyLimit: concurrencyLimit === undefined ? undefined : checkInteger('concurrencyLimit', concurrencyLimit, 0, 1e6),
    filter,
    afterLastAttempt,
    rateLimit,
  };
}

/** The encoder would turn NaN or 0.5 into 0, which means "no limit" for some settings. */
function integer(name: string, value: number | undefined, max = 2 ** 31 - 1): number | undefined {
  return value === undefined ? undefined : checkInteger(name, value, -1, max);
}
