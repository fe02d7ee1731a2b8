package io.holdfast.simulator;

import io.holdfast.engine.group.Envelope;
import io.holdfast.engine.group.GroupId;
import java.util.random.RandomGenerator;

/**
 * The nodes that answer at the addresses of a group. Usually they are the right ones; for a while it can be a node of
 * another group with the same name, or another node of the same group. The check of the product decides whether such a
 * node is accepted.
 */
final class Addresses {

    private static final int MIN_MILLIS = 500;
    private static final int MAX_MILLIS = 30_000;

    /** Both groups received their ids while they ran, so Ratis knows them by the same one. */
    private static final GroupId OWN = GroupId.forRunningGroup();
    private static final GroupId OTHER = GroupId.forRunningGroup();

    private final World world;
    private final Resident[] residents;

    /** The node that answers at an address. */
    private record Resident(int node, GroupId group) {}

    Addresses(World world) {
        this.world = world;
        this.residents = new Resident[world.nodes];
        for (int i = 0; i < residents.length; i++) {
            residents[i] = new Resident(i, OWN);
        }
    }

    /** An address leads elsewhere for a while. The node that belongs there cannot be reached meanwhile. */
    void mistakeOne() {
        RandomGenerator random = world.faults.random(Fault.WRONG_ADDRESS);
        int address = random.nextInt(residents.length);
        int neighbour = (address + 1 + random.nextInt(residents.length - 1)) % residents.length;
        boolean foreign = random.nextBoolean();
        int lasts = MIN_MILLIS + random.nextInt(MAX_MILLIS);
        if (isRight(address)) {
            residents[address] = foreign ? new Resident(address, OTHER) : new Resident(neighbour, OWN);
            world.network.misdirect(address);
            world.say("the address of node " + address + " leads to "
                    + (foreign ? "a node of another group" : "node " + neighbour) + " for " + lasts + " ms");
            world.schedule.after(lasts, () -> correct(address));
        }
    }

    private void correct(int address) {
        residents[address] = new Resident(address, OWN);
        world.network.redirect(address);
    }

    private boolean isRight(int address) {
        return residents[address].equals(new Resident(address, OWN));
    }

    /**
     * A node requests votes or sends entries: a node at a wrong address must not count. Nor may this node follow the
     * one at a wrong address, which sends the same to all nodes that it knows.
     */
    void requireRefusal(int sender) {
        for (int address = 0; address < residents.length; address++) {
            Resident there = residents[address];
            if (address != sender && !isRight(address)) {
                Violation.unless(refuses(sender, OWN, address, there.node, there.group),
                        "G1 node %s counts %s as node %s", sender, there, address);
                Violation.unless(there.group.equals(OWN) || refuses(there.node, there.group, sender, sender, OWN),
                        "G1 node %s follows %s", sender, there);
            }
        }
    }

    private static boolean refuses(int sender, GroupId group, int receiver, int self, GroupId own) {
        return new Envelope("n" + sender, group, "n" + receiver).refusal("n" + self, own) != null;
    }
}
