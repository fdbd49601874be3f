package peers;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcClient;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;

/**
 * The library's default RPC over TCP, except that a request from or to an isolated node fails at once. The library
 * finds this class through META-INF/services.
 */
@SPI(priority = 10)
public final class IsolatingRpcFactory extends BoltRaftRpcFactory {
    @Override
    public RpcClient createRpcClient(ConfigHelper<RpcClient> unused) {
        return new BoltRpcClient(new com.alipay.remoting.rpc.RpcClient()) {
            private Group.Options sender;

            @Override
            public boolean init(RpcOptions options) {
                sender = (Group.Options) options;
                return super.init(options);
            }

            @Override
            public void invokeAsync(Endpoint to, Object request, InvokeContext context, InvokeCallback done, long limitMs)
                throws InterruptedException, RemotingException {
                if (!sender.reaches(to)) {
                    throw new RemotingException("The link to " + to + " is cut");
                }
                super.invokeAsync(to, request, context, done, limitMs);
            }
        };
    }
}
