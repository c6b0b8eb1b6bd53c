// Translates gRPC statuses into the library's errors.
import { status as Code, type StatusObject } from '@grpc/grpc-js';
import * as errors from './errors';
import * as pb from './proto';

const TYPES: Partial<Record<Code, typeof errors.MqError>> = {
  [Code.INVALID_ARGUMENT]: errors.InvalidArgumentError,
  [Code.OUT_OF_RANGE]: errors.InvalidArgumentError,
  [Code.NOT_FOUND]: errors.NotFoundError,
  [Code.ALREADY_EXISTS]: errors.ConflictError,
  [Code.FAILED_PRECONDITION]: errors.ConflictError,
  [Code.ABORTED]: errors.ConflictError,
  [Code.UNAUTHENTICATED]: errors.AuthenticationError,
  [Code.PERMISSION_DENIED]: errors.PermissionDeniedError,
  [Code.RESOURCE_EXHAUSTED]: errors.LimitError,
  [Code.UNAVAILABLE]: errors.UnavailableError,
  [Code.DEADLINE_EXCEEDED]: errors.UnavailableError,
  [Code.CANCELLED]: errors.UnavailableError,
};

const INTERRUPTED = [Code.CANCELLED, Code.UNKNOWN, Code.DEADLINE_EXCEEDED, Code.INTERNAL, Code.UNAVAILABLE];

/** The token function has failed, which the client has logged. */
export class NoTokenError extends errors.UnavailableError {
  override readonly name = 'UnavailableError';
}

export function unavailable(message: string): errors.MqError {
  return new errors.UnavailableError('UNAVAILABLE', message, true);
}

export function closed(): errors.MqError {
  return new errors.MqError('CLIENT_CLOSED', 'the client is closed');
}

export function fromStatus(status: StatusObject): errors.MqError {
  const info = findDetail(status, 'ErrorInfo', pb.ErrorInfo.deserialize);
  const interrupted = INTERRUPTED.includes(status.code);
  const exhausted = status.code === Code.RESOURCE_EXHAUSTED;
  const Type = TYPES[status.code] ?? errors.MqError;
  const error = new Type(info?.reason ?? Code[status.code], status.details, interrupted || exhausted);
  error.metadata = info?.metadata ?? {};
  error.retryAfter = pb.toMillis(findDetail(status, 'RetryInfo', pb.RetryInfo.deserialize)?.retryDelay);
  // RESOURCE_EXHAUSTED without a reason is a reset call, whose request the server may have served.
  error.outcomeUnknown = (exhausted && !info) || (interrupted && error.reason !== 'NOT_LEADER');
  return error;
}

function findDetail<T>(status: StatusObject, type: string, decode: (bytes: Buffer) => T): T | undefined {
  const [bytes] = status.metadata.get('grpc-status-details-bin');
  if (!Buffer.isBuffer(bytes)) return undefined;
  try {
    const detail = pb.Status.deserialize(bytes).details.find(({ typeUrl }) => typeUrl.endsWith(`/google.rpc.${type}`));
    return detail && decode(detail.value);
  } catch {
    return undefined; // Malformed details must not hide the status itself.
  }
}
