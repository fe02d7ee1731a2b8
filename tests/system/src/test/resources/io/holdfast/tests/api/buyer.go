// Buys and gives up a pack of tea, by a client that was generated from the server's OpenAPI document.
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"

	holdfast "github.com/GIT_USER_ID/GIT_REPO_ID"
)

func check(err error, what string) {
	if err != nil {
		fmt.Println(what, err)
		os.Exit(1)
	}
}

// Begins a transaction with one branch, tries it, and decides.
func run(client *holdfast.APIClient, shop string, decision holdfast.Decision) string {
	ctx := context.Background()
	gids, _, err := client.TransactionsAPI.NewGids(ctx).Execute()
	check(err, "newGids")
	gid := gids.Gids[0]
	branch := holdfast.NewBranchWithDefaults()
	branch.SetBranchId("stock")
	branch.SetConfirm(shop + "/confirm")
	branch.SetCancel(shop + "/cancel")
	branch.SetPayload(map[string]int{"tea": 1})
	begin := holdfast.NewBeginRequestWithDefaults()
	begin.SetGid(gid)
	begin.SetMode(holdfast.TCC)
	begin.SetPolicy(*holdfast.NewCallPolicyWithDefaults())
	begin.SetBranches([]holdfast.Branch{*branch})
	begun, _, err := client.TransactionsAPI.Begin(ctx).BeginRequest(*begin).Execute()
	check(err, "begin")
	if begun.State != holdfast.TRYING {
		check(fmt.Errorf("state %s", begun.State), "begin")
	}
	answer, err := http.Get(shop + "/try?gid=" + gid + "&branch_id=stock&op=try")
	check(err, "try")
	check(answer.Body.Close(), "try")
	_, _, err = client.TransactionsAPI.Decide(ctx, gid).DecisionRequest(*holdfast.NewDecisionRequest(decision)).Execute()
	check(err, "decide")
	end, _, err := client.TransactionsAPI.WaitForEnd(ctx, gid).Execute()
	check(err, "wait")
	_, _, err = client.TransactionsAPI.GetTransaction(ctx, gid).Execute()
	check(err, "get")
	return string(end.State)
}

func main() {
	configuration := holdfast.NewConfiguration()
	configuration.Servers = holdfast.ServerConfigurations{{URL: os.Args[1]}}
	client := holdfast.NewAPIClient(configuration)
	fmt.Println("bought", run(client, os.Args[2], holdfast.CONFIRM))
	fmt.Println("gave up", run(client, os.Args[2], holdfast.CANCEL))
	page, _, err := client.OperatorAPI.ListTransactions(context.Background()).Execute()
	check(err, "list")
	fmt.Println("listed", len(page.Transactions))
}
