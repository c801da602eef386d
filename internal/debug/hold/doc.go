// Package hold decides what happens to the controller's pending step when the operator ends a pause
// or slow motion, either of which is called a hold. The step is either taken or dropped.
//
// Ending a hold has two operations, drop and abandon. The other three words are easily mistaken for them:
//   - To drop a step is to end the controller epoch without taking the step. Unless kstate gives up
//     the role, it then starts a new epoch, which reloads the cluster's state from ZooKeeper. This is
//     always legal, because Kafka's controller may crash before any step.
//   - To abandon a request (an election, a deletion or a reassignment) is to drop its step and undo
//     the request, so that the next epoch won't resume it.
//   - To withdraw is the part of abandoning that writes to ZooKeeper (see model.Withdrawal).
//   - Rescue is the label for abandoning once the brokers have heard of the request, when part of
//     its effect can no longer be undone.
//   - To cancel is to use the flag --cancel, as in "kstate topics delete --cancel". It needs no hold.
//
// A pending step is based on what the controller knew when it stopped, so it can become outdated.
// A Hold tracks the request that the controller is working on, the changes in the cluster since it stopped,
// and the work that the new epoch must undo. In control mode, the result depends on how the hold ends:
//
//	the hold ends by              a current step                    an outdated step
//	a keypress                    is taken                          is shown; command.DropStep then drops it
//	the timer, a broker's death   is taken, unless it is a          is dropped
//	                              requested election that can
//	                              lose records
//	quitting, losing the role     is dropped                        is dropped
//
// A topic deletion that the operator requests during a pause is called a stepped deletion (see
// stepped.go). It is not in ZooKeeper until the operator confirms the loss of its logs. Until then, the
// step is dropped unless a keypress ends the hold, and any drop abandons the deletion.
//
// In the lab, every step is taken, as it would be in Kafka, unless the operator drops it.
//
// A Hold does no I/O. It changes the engine only in Take, which calls Engine.Settle. The caller must:
//   - Use the Hold only from the goroutine that owns the engine.
//   - Pass every input to Input and every step of an event to Take, even while the controller is
//     running freely.
//   - Pass the result of each of its ZooKeeper calls to AddStepped first.
//   - Run each Poll that NextPoll returns and then pass it to FinishPoll.
//   - Check MustNotHold, NeedsKeypress and Judge before each step. Once IsDropDue reports true,
//     call BeginDrop and give the Drop's Input to the engine.
//   - Call BeginDrop, Judge and Outdated only while no step of an event is waiting for its result.
package hold
