// Package holdfast runs transactions across services, through a Holdfast coordinator.
//
// A [Branch] or an [Action] names a participant and its payload type. One service serves it on its [DB], and any other calls it:
//
//   - [DB.Transact] runs an SQL transaction whose commit also confirms the Trys and sends the messages within it.
//   - [Client.Run] runs a TCC transaction without a database, and [Client.Hold] leaves one open for a later request.
//   - [Client.Saga] runs actions, and compensates them if one is rejected.
//
// The transaction travels in the [context.Context]. [Transport], [Client.Middleware] and the gRPC interceptors carry it to other
// services, in Go or Java.
//
// # Outcomes
//
// A function that runs a transaction returns nil if the transaction is confirmed. Two errors do not mean failure:
// [ErrAlreadyDone] reports that an earlier attempt was confirmed, and [ErrUnknownOutcome] that it may be. After any other error,
// the transaction is cancelled or has never begun.
package holdfast
