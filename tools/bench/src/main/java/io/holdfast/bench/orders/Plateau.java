package io.holdfast.bench.orders;

/**
 * Detects the end of a warm-up. A steady rate is not enough: when the JIT compilers compete with the load for few processors, the rate can
 * stay at half of its final value for many seconds.
 */
final class Plateau {
    /** The compilers never stop completely. With a backlog, they use several times this share. */
    static final double IDLE_COMPILER_SHARE = 0.05;
    private static final double FASTER = 1.05;
    private static final int STEADY_ROUNDS = 2;

    private double bestPerSecond;
    private int steadyRounds;

    void add(double perSecond, double compilerShare) {
        boolean isSteady = perSecond > 0 && perSecond <= bestPerSecond * FASTER && compilerShare < IDLE_COMPILER_SHARE;
        steadyRounds = isSteady ? steadyRounds + 1 : 0;
        bestPerSecond = Math.max(bestPerSecond, perSecond);
    }

    boolean isReached() {
        return steadyRounds >= STEADY_ROUNDS;
    }
}
