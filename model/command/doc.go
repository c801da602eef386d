// Package command defines what the operator can ask kstate to do. A type belongs here if it is a
// [Command], a part of one, or the plan with which kstate answers one before it changes anything.
//
// The dashboard and scenarios send a Command for each action. Its [Submission] gets one reply, and
// its effects appear in later frames (see package frame). The parts of commands include a [Fault] to
// inject, a [Breakpoint] and a [Pattern]. A [Plan] describes a change to a real cluster, so that the
// operator can review it and send [Consent]. A [LeaderPlan] does the same for a change of leaders.
//
// This package carries out nothing. The subcommands of the kstate program are in internal/cli.
package command
