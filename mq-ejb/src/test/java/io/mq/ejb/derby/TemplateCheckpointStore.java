package io.mq.ejb.derby;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A {@link DerbyCheckpointStore} whose first save copies an empty database instead of creating one. Creating a database
 * takes Derby about a second. {@link DerbyCrashTest} tests the creation.
 */
public final class TemplateCheckpointStore implements CheckpointStore {

    /** The files of an empty database, by relative path. Guarded by the class. */
    private static final Map<Path, byte[]> TEMPLATE = new LinkedHashMap<>();

    private final Path directory;
    private final DerbyCheckpointStore store;

    public TemplateCheckpointStore(Path directory) {
        this.directory = directory;
        this.store = DerbyCheckpointStore.open(directory);
    }

    /** Like {@link DerbyCheckpointStore#withoutLog}. */
    public static CheckpointStore.Opener withoutLog() {
        DerbySystem.discardLog();
        return TemplateCheckpointStore::new;
    }

    private void createIfMissing() throws IOException {
        if (!store.exists()) {
            create(directory.resolve(DerbyCheckpointStore.DATABASE));
        }
    }

    /**
     * Creates an empty database by copying the template. The first call has Derby create the database, and keeps it as
     * the template.
     */
    private static synchronized void create(Path database) throws IOException {
        if (!TEMPLATE.isEmpty()) {
            for (Map.Entry<Path, byte[]> file : TEMPLATE.entrySet()) {
                Path copy = database.resolve(file.getKey());
                Files.createDirectories(copy.getParent());
                Files.write(copy, file.getValue());
            }
            return;
        }
        try {
            DerbyDatabase.open(database).close();
        } catch (SQLException e) {
            throw new IOException(e);
        }
        for (Path path : DerbyDatabase.tree(database, Comparator.naturalOrder())) {
            if (Files.isRegularFile(path)) {
                TEMPLATE.put(database.relativize(path), Files.readAllBytes(path));
            }
        }
    }

    @Override
    public boolean exists() {
        return store.exists();
    }

    @Override
    public StateImage load() throws IOException {
        return store.load();
    }

    @Override
    public <K, V> void scan(StateTable<K, V> table, BiConsumer<K, V> visitor) throws IOException {
        store.scan(table, visitor);
    }

    @Override
    public void save(StateDelta delta) throws IOException {
        createIfMissing();
        store.save(delta);
    }

    @Override
    public void replace(StateImage image) throws IOException {
        createIfMissing();
        store.replace(image);
    }

    @Override
    public void close() {
        store.close();
    }
}
