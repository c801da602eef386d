// Package frame defines what the dashboard draws. A type belongs here if only the dashboard and the
// code that feeds it need it.
//
// A [Frame] is an immutable snapshot of everything on the screen: the cluster, its history, the
// findings, the state of the debugger and the results of the operator's commands. Its [Mode] says
// whether it shows a real cluster, a replay or the lab, which is kstate's simulated cluster.
//
// The dashboard (package kstate/ui) receives frames and sends commands (see package command). It has
// no other link to a cluster.
package frame
