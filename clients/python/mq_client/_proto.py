"""The messages of mq.proto. The generated _proto.pyi declares their types."""

from ._descriptors import api_classes

globals().update(api_classes())
