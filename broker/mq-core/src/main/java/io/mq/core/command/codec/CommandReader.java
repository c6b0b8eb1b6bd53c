package io.mq.core.command.codec;

import io.mq.core.command.BarrierCommand;
import io.mq.core.command.Command;
import io.mq.core.command.CommandType;
import io.mq.core.command.PaddingCommand;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.access.DeleteAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand;
import io.mq.core.command.connection.OpenConnectionCommand;
import io.mq.core.command.connection.PutClaimCommand;
import io.mq.core.command.connection.ReleaseClaimCommand;
import io.mq.core.command.deduplication.AppendOnceCommand;
import io.mq.core.command.deduplication.ExpireIdsCommand;
import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.command.encryption.EncryptTextsCommand;
import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.command.group.AssignPartitionCommand;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.command.group.DeleteFencedGroupCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.group.DeleteGroupRecordCommand;
import io.mq.core.command.group.PutGroupRecordCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.group.TrackIdleGroupsCommand;
import io.mq.core.command.kafka.AssignTopicsCommand;
import io.mq.core.command.kafka.ElectCoordinatorCommand;
import io.mq.core.command.kafka.SetGroupIdCommand;
import io.mq.core.command.kafka.SetOffsetsCommand;
import io.mq.core.command.kafka.WriteMembershipCommand;
import io.mq.core.command.log.AcceptGapCommand;
import io.mq.core.command.log.AdvanceHorizonCommand;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AllowCompactionCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.log.DeleteSettledCommand;
import io.mq.core.command.log.PlacedAppendCommand;
import io.mq.core.command.log.TrimCommand;
import io.mq.core.command.producer.AdoptProducerCommand;
import io.mq.core.command.producer.ExpireProducersCommand;
import io.mq.core.command.producer.OpenProducerCommand;
import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.command.queue.CopyMessagesCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.PurgeQueueCommand;
import io.mq.core.command.queue.RedriveCommand;
import io.mq.core.command.queue.RestoreQueueCommand;
import io.mq.core.command.queue.ScheduleCommand;
import io.mq.core.command.queue.SettleCommand;
import io.mq.core.command.queue.StoreDueTimesCommand;
import io.mq.core.command.queue.UnscheduleCommand;
import io.mq.core.command.schedule.AppendOccurrencesCommand;
import io.mq.core.command.schedule.ControlScheduleCommand;
import io.mq.core.command.schedule.EncryptScheduleCommand;
import io.mq.core.command.schedule.PutScheduleCommand;
import io.mq.core.command.schedule.TriggerSchedulesCommand;
import io.mq.core.command.store.AddTieredSegmentCommand;
import io.mq.core.command.store.BeginStoreEpochCommand;
import io.mq.core.command.store.CommitSnapshotCommand;
import io.mq.core.command.store.CutCommand;
import io.mq.core.command.store.ResumeRetentionCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.MirrorTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.command.transaction.AbortCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.EncryptPreparedCommand;
import io.mq.core.command.transaction.ExpireTransactorsCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.util.function.Function;

/** How one type of command is decoded, and into which class. */
record CommandReader(Class<? extends Command<?>> command, Function<ByteBuffer, ? extends Command<?>> decoder) {

    static CommandReader of(CommandType type) {
        return switch (type) {
            case BARRIER -> fixed(BarrierCommand.class, source -> new BarrierCommand());
            case PADDING -> fixed(PaddingCommand.class, PaddingCommand::read);
            case RAISE_LEVEL -> fixed(RaiseLevelCommand.class, RaiseLevelCommand::read);

            case CREATE_TOPIC -> fixed(CreateTopicCommand.class, CreateTopicCommand::read);
            case ALTER_TOPIC -> fixed(AlterTopicCommand.class, AlterTopicCommand::read);
            case PUT_TOPIC -> fixed(PutTopicCommand.class, PutTopicCommand::read);
            case MIRROR_TOPIC -> packed(MirrorTopicCommand.class, MirrorTopicCommand::unpack);
            case DELETE_TOPIC -> fixed(DeleteTopicCommand.class, DeleteTopicCommand::read);

            case APPEND -> fixed(AppendCommand.class, AppendCommand::read);
            case PLACED_APPEND -> fixed(PlacedAppendCommand.class, PlacedAppendCommand::read);
            case ADVANCE_LOG_START -> fixed(AdvanceLogStartCommand.class, AdvanceLogStartCommand::read);
            case DELETE_SETTLED -> packed(DeleteSettledCommand.class, DeleteSettledCommand::unpack);
            case TRIM -> packed(TrimCommand.class, TrimCommand::unpack);
            case ALLOW_COMPACTION -> packed(AllowCompactionCommand.class, AllowCompactionCommand::unpack);
            case ADVANCE_HORIZON -> packed(AdvanceHorizonCommand.class, AdvanceHorizonCommand::unpack);
            case ACCEPT_GAP -> packed(AcceptGapCommand.class, AcceptGapCommand::unpack);

            case OPEN_PRODUCER -> fixed(OpenProducerCommand.class, OpenProducerCommand::read);
            case OPEN_PRODUCER_AFTER -> fixed(OpenProducerCommand.class, OpenProducerCommand::readWithAfter);
            case ADOPT_PRODUCER -> fixed(AdoptProducerCommand.class, AdoptProducerCommand::read);
            case EXPIRE_PRODUCERS -> fixed(ExpireProducersCommand.class, ExpireProducersCommand::read);

            case APPEND_ONCE -> packed(AppendOnceCommand.class, AppendOnceCommand::unpack);
            case EXPIRE_DEDUPLICATION_IDS -> packed(ExpireIdsCommand.class, ExpireIdsCommand::unpack);

            case PUT_GROUP_RECORD -> fixed(PutGroupRecordCommand.class, PutGroupRecordCommand::read);
            case CONFIGURE_GROUP -> packed(ConfigureGroupCommand.class, ConfigureGroupCommand::unpack);
            case ASSIGN_PARTITION -> fixed(AssignPartitionCommand.class, AssignPartitionCommand::read);
            case COMMIT_OFFSET -> fixed(CommitOffsetCommand.class, CommitOffsetCommand::read);
            case COMMIT_IN_GENERATION -> fixed(CommitOffsetCommand.class, CommitOffsetCommand::readWithGeneration);
            case SEEK -> fixed(SeekCommand.class, SeekCommand::read);
            case TRACK_IDLE_GROUPS -> packed(TrackIdleGroupsCommand.class, TrackIdleGroupsCommand::unpack);
            case DELETE_GROUP -> fixed(DeleteGroupCommand.class, DeleteGroupCommand::read);
            case DELETE_FENCED_GROUP -> packed(DeleteFencedGroupCommand.class, DeleteFencedGroupCommand::unpack);
            case DELETE_GROUP_RECORD -> fixed(DeleteGroupRecordCommand.class, DeleteGroupRecordCommand::read);

            case LEASE -> packed(LeaseCommand.class, LeaseCommand::unpack);
            case ADMIT_EARLY -> packed(AdmitEarlyCommand.class, AdmitEarlyCommand::unpack);
            case BYPASS_KEYS -> packed(AdmitEarlyCommand.class, AdmitEarlyCommand::unpackWithBypass);
            case SETTLE -> packed(SettleCommand.class, SettleCommand::unpack);
            case COPY_MESSAGES -> packed(CopyMessagesCommand.class, CopyMessagesCommand::unpack);
            case REDRIVE -> packed(RedriveCommand.class, RedriveCommand::unpack);
            case PURGE_QUEUE -> packed(PurgeQueueCommand.class, PurgeQueueCommand::unpack);
            case RESTORE_QUEUE -> packed(RestoreQueueCommand.class, RestoreQueueCommand::unpack);

            case SCHEDULE -> packed(ScheduleCommand.class, ScheduleCommand::unpack);
            case STORE_DUE_TIMES -> packed(StoreDueTimesCommand.class, StoreDueTimesCommand::unpack);
            case UNSCHEDULE -> packed(UnscheduleCommand.class, UnscheduleCommand::unpack);

            case PUT_SCHEDULE -> packed(PutScheduleCommand.class, PutScheduleCommand::unpack);
            case CONTROL_SCHEDULE -> packed(ControlScheduleCommand.class, ControlScheduleCommand::unpack);
            case TRIGGER_SCHEDULES -> packed(TriggerSchedulesCommand.class, TriggerSchedulesCommand::unpack);
            case APPEND_OCCURRENCES -> packed(AppendOccurrencesCommand.class, AppendOccurrencesCommand::unpack);
            case ENCRYPT_SCHEDULE -> packed(EncryptScheduleCommand.class, EncryptScheduleCommand::unpack);

            case TRANSACT -> packed(TransactCommand.class, TransactCommand::unpack);
            case PREPARE -> packed(PrepareCommand.class, PrepareCommand::unpack);
            case DECIDE -> packed(DecideCommand.class, DecideCommand::unpack);
            case ABORT -> packed(AbortCommand.class, AbortCommand::unpack);
            case FORGET_TRANSACTION -> packed(ForgetTransactionCommand.class, ForgetTransactionCommand::unpack);
            case EXPIRE_TRANSACTORS -> packed(ExpireTransactorsCommand.class, ExpireTransactorsCommand::unpack);
            case ENCRYPT_PREPARED -> packed(EncryptPreparedCommand.class, EncryptPreparedCommand::unpack);

            case OPEN_CONNECTION -> packed(OpenConnectionCommand.class, OpenConnectionCommand::unpack);
            case PUT_CLAIM -> packed(PutClaimCommand.class, PutClaimCommand::unpack);
            case RELEASE_CLAIM -> packed(ReleaseClaimCommand.class, ReleaseClaimCommand::unpack);

            case ELECT_KAFKA_COORDINATOR -> packed(ElectCoordinatorCommand.class, ElectCoordinatorCommand::unpack);
            case WRITE_KAFKA_MEMBERSHIP -> packed(WriteMembershipCommand.class, WriteMembershipCommand::unpack);
            case SET_KAFKA_OFFSETS -> packed(SetOffsetsCommand.class, SetOffsetsCommand::unpack);
            case SET_KAFKA_GROUP_ID -> packed(SetGroupIdCommand.class, SetGroupIdCommand::unpack);
            case ASSIGN_KAFKA_TOPICS -> packed(AssignTopicsCommand.class, AssignTopicsCommand::unpack);

            case PUT_ACCESS_ENTRY -> fixed(PutAccessEntryCommand.class, PutAccessEntryCommand::read);
            case EDIT_ACCESS_ENTRY -> fixed(EditAccessEntryCommand.class, EditAccessEntryCommand::read);
            case DELETE_ACCESS_ENTRY -> fixed(DeleteAccessEntryCommand.class, DeleteAccessEntryCommand::read);

            case USE_MASTER_KEY -> fixed(UseMasterKeyCommand.class, UseMasterKeyCommand::read);
            case ADD_TOPIC_KEY -> fixed(AddTopicKeyCommand.class, AddTopicKeyCommand::read);
            case ENCRYPT_TEXTS -> packed(EncryptTextsCommand.class, EncryptTextsCommand::unpack);

            case BEGIN_STORE_EPOCH -> packed(BeginStoreEpochCommand.class, BeginStoreEpochCommand::unpack);
            case CUT -> packed(CutCommand.class, CutCommand::unpack);
            case COMMIT_SNAPSHOT -> packed(CommitSnapshotCommand.class, CommitSnapshotCommand::unpack);
            case ADD_TIERED_SEGMENT -> packed(AddTieredSegmentCommand.class, AddTieredSegmentCommand::unpack);
            case RESUME_RETENTION -> packed(ResumeRetentionCommand.class, in -> new ResumeRetentionCommand());
        };
    }

    private static <C extends Command<?>> CommandReader fixed(Class<C> command, Function<ByteBuffer, C> decoder) {
        return new CommandReader(command, decoder);
    }

    private static <C extends Command<?>> CommandReader packed(Class<C> command, Function<Unpacker, C> decoder) {
        return fixed(command, source -> decoder.apply(new Unpacker(source)));
    }
}
