// Package hold decides what becomes of a step that the operator holds back, by a pause or by slow motion.
//
// A held step is a proposal, made from what the controller knew when it stopped. Kafka's controller may die before any
// step, so a step can always be dropped: the term ends without it, and a new one begins. A Hold knows which request the
// controller is working on, what has changed since, and what the new term has to take back. In control mode:
//
//	the hold ends by              a current step                    an outdated step
//	a key                         is taken                          is shown; model.DropStep then drops it
//	the timer, a broker's death   is taken, unless it is a          is dropped
//	                              requested election that can
//	                              lose records
//	quitting, losing the role     is dropped                        is dropped
//
// While a deletion is stepped (stepped.go), every ending but a key is a drop, and every drop abandons that deletion.
//
// The lab takes every step, as Kafka would, unless the operator drops it.
//
// A Hold does no I/O, and never changes the engine. Duties of the caller:
//   - Use it from the goroutine that owns the engine.
//   - Report every input with Input, and every step of an event with Take, also while nothing is held.
//   - Carry out what NextPoll returns, and give it to FinishPoll.
//   - Ask MustNotHold, NeedsKeypress and Judge before each step. Once IsDropDue, give the engine the input of BeginDrop.
//   - Call BeginDrop, Judge and Outdated only while no step of an event waits for its result.
package hold
