"""Builds message classes from descriptors, because generated code works with only some versions of protobuf."""

from functools import cache
from importlib.resources import files
from typing import Any

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

# A private pool cannot clash with stubs that the application has generated from another version of mq.proto.
_pool: Any = descriptor_pool.DescriptorPool()
for _file in descriptor_pb2.FileDescriptorSet.FromString((files("mq_client") / "descriptors.binpb").read_bytes()).file:
    _pool.AddSerializedFile(_file.SerializeToString())

# GetMessageClass replaced GetPrototype in protobuf 4.22.
_factory: Any = message_factory
_class_of = getattr(_factory, "GetMessageClass", None) or _factory.MessageFactory(_pool).GetPrototype


@cache
def message_class(full_name: str) -> Any:
    return _class_of(_pool.FindMessageTypeByName(full_name))


def api_classes() -> dict[str, Any]:
    return {name: message_class(f"mq.{name}") for name in _pool.FindFileByName("mq.proto").message_types_by_name}
