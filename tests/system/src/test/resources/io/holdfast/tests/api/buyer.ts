// Buys and gives up a pack of tea, by a client that was generated from the server's OpenAPI document.
import { Configuration, Decision, Mode, OperatorApi, State, TransactionsApi } from './client';

const [coordinator, shop] = process.argv.slice(2);
const configuration = new Configuration({ basePath: coordinator });
const api = new TransactionsApi(configuration);

/** Begins a transaction with one branch, tries it, and decides. */
async function run(decision: Decision): Promise<string> {
    const gid = (await api.newGids()).gids[0];
    const begun = await api.begin({
        beginRequest: {
            gid, mode: Mode.Tcc, businessKey: undefined, deadlineMillis: 30000, policy: {},
            branches: [{ branchId: 'stock', confirm: shop + '/confirm', cancel: shop + '/cancel', payload: { tea: 1 } }],
        },
    });
    if (begun.state !== State.Trying) {
        throw new Error('begun as ' + begun.state);
    }
    await fetch(`${shop}/try?gid=${gid}&branch_id=stock&op=try`);
    await api.decide({ gid, decisionRequest: { decision } });
    const end = await api.waitForEnd({ gid });
    await api.getTransaction({ gid });
    return end.state;
}

async function main(): Promise<void> {
    console.log('bought', await run(Decision.Confirm));
    console.log('gave up', await run(Decision.Cancel));
    const since = new Date(Date.now() - 3600000);
    console.log('listed', (await new OperatorApi(configuration).listTransactions({ from: since })).transactions.length);
}

main().catch(failure => {
    console.error(failure);
    process.exit(1);
});
