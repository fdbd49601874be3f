package peers;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.Endpoint;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** One Raft group, whose leader can lose its links or its disk. */
final class Group {
    /** Polling adds half of this to a latency, which is a thousandth of the default timeout. */
    private static final int POLL_MS = 2;
    private static final int LIMIT_SECONDS = 60;
    private static final int STALL_TIMEOUTS = 10;
    private static final double NO_ELECTION = -1;

    private final int timeoutMs;
    private final List<Node> nodes;
    private volatile Endpoint isolated;
    private volatile Endpoint stalled;

    Group(String name, List<PeerId> servers, int timeoutMs) {
        this.timeoutMs = timeoutMs;
        nodes = servers.stream()
            .map(id -> RaftServiceFactory.createAndInitRaftNode(name, id, new Options(id, servers)))
            .toList();
    }

    /**
     * Isolates a stable leader until another node leads, and returns how long that took. To the followers, this is a
     * crash without notice. {@code Node.shutdown} would transfer leadership instead.
     */
    double crashLatencyMs() {
        Node leader = stableLeader();
        long beganNs = System.nanoTime();
        isolated = leader.getNodeId().getPeerId().getEndpoint();
        waitFor("a new leader", () -> successorOf(leader));
        isolated = null;
        return (System.nanoTime() - beganNs) / 1e6;
    }

    /** Stalls a stable leader's disk during a write, and returns the time until another node leads, if any does. */
    double diskStallLatencyMs() {
        Node leader = stableLeader();
        long beganNs = System.nanoTime();
        stalled = leader.getNodeId().getPeerId().getEndpoint();
        leader.apply(new Task(ByteBuffer.wrap(new byte[1]), null));
        while (successorOf(leader).isEmpty() && System.nanoTime() - beganNs < STALL_TIMEOUTS * timeoutMs * 1e6) {
            sleep(POLL_MS);
        }
        stalled = null;
        return successorOf(leader).isEmpty() ? NO_ELECTION : (System.nanoTime() - beganNs) / 1e6;
    }

    private Optional<Node> successorOf(Node leader) {
        return nodes.stream().filter(node -> node != leader && node.isLeader(false)).findAny();
    }

    /** Returns a node that has led all others for 2 to 5 timeouts, so that a fault meets each timer at any phase. */
    private Node stableLeader() {
        return waitFor("a stable leader", () -> commonLeader().filter(leader -> {
            sleep(ThreadLocalRandom.current().nextInt(2 * timeoutMs, 5 * timeoutMs));
            return commonLeader().equals(Optional.of(leader));
        }));
    }

    private Optional<Node> commonLeader() {
        return nodes.stream()
            .filter(leader -> nodes.stream().allMatch(node -> leader.getNodeId().getPeerId().equals(node.getLeaderId())))
            .findAny();
    }

    private static Node waitFor(String what, Supplier<Optional<Node>> find) {
        for (long beganNs = System.nanoTime(); System.nanoTime() - beganNs < LIMIT_SECONDS * 1e9; sleep(POLL_MS)) {
            Optional<Node> found = find.get();
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw new IllegalStateException("Timed out after " + LIMIT_SECONDS + " s waiting for " + what);
    }

    private static void sleep(int ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
    }

    /** A node's settings. The library passes them to the node's RPC client, which asks them for the state of a link. */
    final class Options extends NodeOptions {
        private final Endpoint self;

        Options(PeerId id, List<PeerId> servers) {
            self = id.getEndpoint();
            setInitialConf(new Configuration(servers));
            setElectionTimeoutMs(timeoutMs);
            getRaftOptions().setMaxElectionDelayMs(timeoutMs);
            setServiceFactory(new MemoryStores(this::awaitDisk));
            setFsm(new StateMachineAdapter() {
                @Override
                public void onApply(Iterator entries) {
                    entries.forEachRemaining(entry -> {});
                }
            });
            // Dozens of nodes run in this process, and each unshared timer would wake a thread every millisecond.
            setSharedElectionTimer(true);
            setSharedVoteTimer(true);
            setSharedStepDownTimer(true);
            setSharedTimerPool(true);
            setRpcProcessorThreadPoolSize(3);
            getRaftOptions().setDisruptorBufferSize(256);
        }

        private void awaitDisk() {
            while (self.equals(stalled)) {
                sleep(POLL_MS);
            }
        }

        boolean reaches(Endpoint peer) {
            return !self.equals(isolated) && !peer.equals(isolated);
        }
    }
}
