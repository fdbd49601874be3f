package peers;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Measures SOFAJRaft for bench/designs.ts: {@code Main NODES TIMEOUT_MS GROUPS ELECTIONS FAULT}. The groups share the
 * elections, and run side by side in this process. The last line of the output is a JSON array of latencies in ms,
 * with -1 for no election.
 */
public final class Main {
    private static final String LOOPBACK = "127.0.0.1";

    public static void main(String[] args) throws InterruptedException {
        // The library's threads would keep a failed process alive.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        int nodes = Integer.parseInt(args[0]);
        int timeoutMs = Integer.parseInt(args[1]);
        int groups = Integer.parseInt(args[2]);
        double[] latenciesMs = new double[Integer.parseInt(args[3])];
        ToDoubleFunction<Group> trial = switch (args[4]) {
            case "crash" -> Group::crashLatencyMs;
            case "disk-stall" -> Group::diskStallLatencyMs;
            default -> throw new IllegalArgumentException("Expected FAULT to be crash or disk-stall, got " + args[4]);
        };

        List<PeerId> servers = Stream.generate(Main::startServer).limit(nodes).toList();
        List<Thread> threads = new ArrayList<>();
        for (int number = 0; number < groups; number++) {
            int first = number;
            Group group = new Group("group" + number, servers, timeoutMs);
            threads.add(new Thread(() -> {
                for (int election = first; election < latenciesMs.length; election += groups) {
                    latenciesMs[election] = trial.applyAsDouble(group);
                }
            }));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        System.out.println(Arrays.toString(latenciesMs));
        Runtime.getRuntime().halt(0);
    }

    /** Starts a server for one node of each group. The library's own factory would listen on every interface. */
    private static PeerId startServer() {
        BoltRpcServer server = new BoltRpcServer(new RpcServer(LOOPBACK, 0, true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        server.init(null);
        PeerId id = new PeerId(LOOPBACK, server.boundPort());
        NodeManager.getInstance().addAddress(id.getEndpoint());
        return id;
    }
}
