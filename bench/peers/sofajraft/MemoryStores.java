package peers;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import java.util.ArrayList;
import java.util.List;

/** Stores without a disk, as in the Go driver. They support neither restarts nor snapshots. */
final class MemoryStores extends DefaultJRaftServiceFactory {
    private final Runnable awaitDisk;

    /** The log calls {@code awaitDisk} before each append. */
    MemoryStores(Runnable awaitDisk) {
        this.awaitDisk = awaitDisk;
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        return new Log();
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return new DiscardedVotes();
    }

    /** A node reads its stored term and vote only when it starts. */
    private static final class DiscardedVotes implements RaftMetaStorage {
        @Override public boolean init(RaftMetaStorageOptions options) { return true; }
        @Override public void shutdown() {}
        @Override public long getTerm() { return 0; }
        @Override public PeerId getVotedFor() { return PeerId.emptyPeer(); }
        @Override public boolean setTerm(long term) { return true; }
        @Override public boolean setVotedFor(PeerId peer) { return true; }
        @Override public boolean setTermAndVotedFor(long term, PeerId peer) { return true; }
    }

    private final class Log implements LogStorage {
        private final List<LogEntry> entries = new ArrayList<>();

        @Override public boolean init(LogStorageOptions options) { return true; }
        @Override public void shutdown() {}
        @Override public long getFirstLogIndex() { return 1; }
        @Override public synchronized long getLastLogIndex() { return entries.size(); }
        @Override public synchronized boolean appendEntry(LogEntry entry) { return entries.add(entry); }
        @Override public boolean truncatePrefix(long firstKept) { throw new UnsupportedOperationException(); }
        @Override public boolean reset(long nextIndex) { throw new UnsupportedOperationException(); }

        @Override
        public synchronized LogEntry getEntry(long index) {
            return index < 1 || index > entries.size() ? null : entries.get((int) index - 1);
        }

        @Override
        @Deprecated
        public long getTerm(long index) {
            LogEntry entry = getEntry(index);
            return entry == null ? 0 : entry.getId().getTerm();
        }

        @Override
        public int appendEntries(List<LogEntry> more) {
            // Reads go on during a write.
            awaitDisk.run();
            synchronized (this) {
                entries.addAll(more);
            }
            return more.size();
        }

        @Override
        public synchronized boolean truncateSuffix(long lastKept) {
            entries.subList((int) lastKept, entries.size()).clear();
            return true;
        }
    }
}
