package io.mq.cluster.peer;

import io.mq.cluster.history.TermSpan;
import io.mq.core.broker.group.PruneRequest;
import io.mq.core.message.FieldTypes;
import io.mq.core.message.PartitionId;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Encodes a {@link NodeRequest} as a type byte followed by the record's components. Nodes of different releases
 * exchange requests, so the order of the components must not change. A byte array or a {@link PruneRequest} extends to
 * the end of the request, so it must come last.
 */
final class RequestCodec {

    private static final Map<Integer, Class<? extends NodeRequest>> TYPES = Map.ofEntries(
            Map.entry(1, NodeRequest.AskState.class),
            Map.entry(2, NodeRequest.Join.class),
            Map.entry(3, NodeRequest.StartElection.class),
            Map.entry(4, NodeRequest.OpenSnapshot.class),
            Map.entry(5, NodeRequest.ReadSnapshot.class),
            Map.entry(6, NodeRequest.CloseSnapshot.class),
            Map.entry(7, NodeRequest.SetDraining.class),
            Map.entry(8, NodeRequest.HandOver.class),
            Map.entry(9, NodeRequest.Remove.class),
            Map.entry(10, NodeRequest.Removed.class),
            Map.entry(11, NodeRequest.ChangeVoters.class),
            Map.entry(12, NodeRequest.RaiseLevel.class),
            Map.entry(13, NodeRequest.AskReport.class),
            Map.entry(14, NodeRequest.AskChecksums.class),
            Map.entry(15, NodeRequest.AskClients.class),
            Map.entry(16, NodeRequest.DisconnectClient.class),
            Map.entry(17, NodeRequest.ReadSegment.class),
            Map.entry(18, NodeRequest.ReadBatches.class),
            Map.entry(20, NodeRequest.AskTime.class),
            Map.entry(21, NodeRequest.PruneGroups.class),
            Map.entry(27, NodeRequest.ExchangeMark.class),
            Map.entry(30, NodeRequest.CompareHistories.class),
            Map.entry(31, NodeRequest.ProbeOffsets.class));

    private static final Map<Class<? extends NodeRequest>, Integer> TYPE_BYTES =
            TYPES.entrySet().stream().collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));

    private RequestCodec() {}

    static byte[] encode(NodeRequest request) {
        return NodeRequest.bytes(out -> {
            out.writeByte(TYPE_BYTES.get(request.getClass()));
            for (RecordComponent component : request.getClass().getRecordComponents()) {
                write(FieldTypes.get(component, request), out);
            }
        });
    }

    static NodeRequest decode(DataInputStream in) throws IOException {
        int kind = in.readByte();
        Class<? extends NodeRequest> type = TYPES.get(kind);
        if (type == null) {
            throw new IOException("unknown request type %d; upgrade this node".formatted(kind));
        }
        Map<String, Object> values = new HashMap<>();
        for (RecordComponent component : type.getRecordComponents()) {
            values.put(component.getName(), read(component.getType(), in));
        }
        return FieldTypes.create(type, component -> values.get(component.getName()));
    }

    @SuppressWarnings("unchecked") // Requests have only one type of Optional, and one type of Map.
    private static void write(Object value, DataOutput out) throws IOException {
        switch (value) {
            case String text -> out.writeUTF(text);
            case Optional<?> _ -> out.writeUTF(((Optional<String>) value).orElse(""));
            case Boolean flag -> out.writeBoolean(flag);
            case Integer number -> out.writeInt(number);
            case Long number -> out.writeLong(number);
            case PartitionId log -> {
                out.writeInt(log.topicId());
                out.writeInt(log.partition());
            }
            case PruneRequest request -> out.write(request.encoded());
            case Map<?, ?> _ -> writeSpans((Map<String, List<TermSpan>>) value, out);
            default -> out.write((byte[]) value);
        }
    }

    private static Object read(Class<?> type, DataInputStream in) throws IOException {
        if (type == String.class) {
            return in.readUTF();
        } else if (type == Optional.class) {
            return Optional.of(in.readUTF()).filter(text -> !text.isEmpty());
        } else if (type == boolean.class) {
            return in.readBoolean();
        } else if (type == int.class) {
            return in.readInt();
        } else if (type == long.class) {
            return in.readLong();
        } else if (type == PartitionId.class) {
            return new PartitionId(in.readInt(), in.readInt());
        } else if (type == PruneRequest.class) {
            return PruneRequest.decode(in.readAllBytes());
        } else if (type == Map.class) {
            return readSpans(in);
        }
        return in.readAllBytes();
    }

    private static void writeSpans(Map<String, List<TermSpan>> spans, DataOutput out) throws IOException {
        out.writeInt(spans.size());
        for (Map.Entry<String, List<TermSpan>> shard : spans.entrySet()) {
            byte[] encoded = TermSpan.encode(shard.getValue());
            out.writeUTF(shard.getKey());
            out.writeInt(encoded.length);
            out.write(encoded);
        }
    }

    private static Map<String, List<TermSpan>> readSpans(DataInputStream in) throws IOException {
        Map<String, List<TermSpan>> spans = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            spans.put(in.readUTF(), TermSpan.decode(ByteBuffer.wrap(in.readNBytes(in.readInt()))));
        }
        return spans;
    }
}
