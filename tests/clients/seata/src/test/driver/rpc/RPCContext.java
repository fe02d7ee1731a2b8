package com.taobao.hsf.context;

/** Replaces a class of HSF's public SDK, whose methods all throw. The server's context has the xid of the calling thread. */
public final class RPCContext {

    public static RPCContext getServerContext() {
        return new RPCContext();
    }

    public Object getAttachment(String key) {
        return key.equals("TX_XID") ? org.apache.seata.core.context.RootContext.getXID() : null;
    }

    public Object removeAttachment(String key) {
        return null;
    }
}
