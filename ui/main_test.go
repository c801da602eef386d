package ui

import (
	"os"
	"testing"
	"time"

	"github.com/dlclark/regexp2/v2"

	"kstate/internal/testkit/testmain"
)

// The tests of this package use these rigs, from the cheapest to the most complete:
//
//	screen           draws frames that the test supplies, and records commands    screen_rig_test.go
//	simCluster       makes frames with the real controller, deterministically     sim_cluster_rig_test.go
//	controlRig       runs a debugger session in control mode, on a fake clock     control_rig_test.go
//	deletionRig      runs a lab and an observer of it, on a fake clock            deletion_rig_test.go
//	operator         drives the dashboard of a running lab, in real time          operator_rig_test.go
//	randomStepper    is an operator who steps through random operations           stepper_rig_test.go
//	runningProgram   runs the whole terminal program over pipes                   program_rig_test.go
//
// Ready-made frames are in frames_test.go and the frames_*_test.go files.

func TestMain(m *testing.M) {
	const parallelTests = 8

	time.Local = time.UTC // findings contain local times
	startRegexpClock()
	limitUpdateToGoldenTests()
	os.Exit(testmain.Run(m, parallelTests))
}

// startRegexpClock starts the goroutine with which regexp2 times the syntax highlighter's matches, and
// keeps it running for longer than any test. Otherwise it would start inside a synctest bubble, and outlive it.
func startRegexpClock() {
	re := regexp2.MustCompile("x")
	re.MatchTimeout = 24 * time.Hour
	if _, err := re.MatchString("x"); err != nil {
		panic(err)
	}
}
