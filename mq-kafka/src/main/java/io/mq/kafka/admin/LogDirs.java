package io.mq.kafka.admin;

import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.kafka.api.Call;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;

/** Serves DescribeLogDirs, from which Kafka's tools take the sizes of partitions. */
record LogDirs(BrokerStatus status) {

    CompletableFuture<DescribeLogDirsResponseData> describe(Call call, DescribeLogDirsRequestData request) {
        call.session().cluster().requireVisible();
        boolean isAll = request.topics() == null;
        Map<String, Set<Integer>> wanted = new HashMap<>();
        if (!isAll) {
            request.topics().forEach(topic -> wanted.put(topic.topic(), new HashSet<>(topic.partitions())));
        }
        DescribeLogDirsResult directory = new DescribeLogDirsResult()
                .setLogDir(status.dataDirectory().toString())
                .setUsableBytes(status.usableDiskBytes());
        for (TopicDescription topic : call.session().topics().list()) {
            String name = topic.topic().name();
            List<DescribeLogDirsPartition> partitions = topic.partitions().stream()
                    .filter(each -> isAll || wanted.getOrDefault(name, Set.of()).contains(each.partition()))
                    .map(each -> new DescribeLogDirsPartition()
                            .setPartitionIndex(each.partition())
                            .setPartitionSize(each.localBytes()))
                    .toList();
            if (!partitions.isEmpty()) {
                directory.topics().add(new DescribeLogDirsTopic().setName(name).setPartitions(partitions));
            }
        }
        return CompletableFuture.completedFuture(new DescribeLogDirsResponseData().setResults(List.of(directory)));
    }
}
