package driver;

/** Phase 1 of a branch whose phase 2 is application code. */
public interface Action {

    void run(String order);
}
