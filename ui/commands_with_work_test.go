package ui

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"kstate/model/command"
)

// This file sorts the commands into those that give the controller work, and those that don't.
// TestYResumesOnlyIdleLabAfterStepping tries each of the former, and
// TestEveryCommandGetsOneReply all of them.

// commandsWithWork has one command of each type that gives the lab's controller work.
var commandsWithWork = []command.Command{
	command.CreateTopic{}, command.AddPartitions{}, command.DeleteTopic{}, command.Reassign{},
	command.CancelReassignments{}, command.SetThrottle{}, command.RemoveThrottle{},
	command.RunElection{}, command.MoveLeaders{},

	command.StartBroker{}, command.KillBroker{}, command.ShutDownBroker{}, command.RestartBroker{},
	command.ExpireSession{}, command.CutBroker{}, command.HealBroker{}, command.SetBehavior{},
	command.FailLogDir{}, command.RepairLogDirs{}, command.FillDisk{},

	command.WriteZnode{}, command.ChangeSetting{}, command.ForceMove{}, command.Produce{}, command.ReleaseAnswers{},
	command.MoveController{}, command.RestartController{}, command.RivalTakesOver{}, command.RivalLeaves{},
	command.Sequence{Commands: []command.Command{command.ClearFault{}, command.MoveLeaders{}}},
}

// commandsWithoutWork has the other types. By paragraph, they inspect the cluster, control stepping, prepare
// or end work, and exist only on real clusters.
var commandsWithoutWork = []command.Command{
	command.Inspect{}, command.Explain{}, command.AskBrokers{}, command.PreviewElection{}, command.PreviewLeaders{},
	command.PreviewStep{}, command.PreviewDrop{}, command.Travel{}, command.LookAt{}, command.Rehearse{},

	command.Pause{}, command.Continue{}, command.KeepPaused{}, command.StepBy{}, command.RunUntil{},
	command.ChangePace{}, command.SetPace{}, command.SetBreakpoint{},

	command.InjectFault{}, command.ClearFault{}, command.ResetLab{}, command.DropStep{}, command.StopBatches{},

	command.Consent{}, command.Decline{}, command.TakeOver{}, command.CancelDeletion{},
}

// A new type of command must join one of the two lists, or those tests could miss it.
func TestEveryCommandIsListedWithOrWithoutWork(t *testing.T) {
	var listed []string
	for _, cmd := range slices.Concat(commandsWithWork, commandsWithoutWork) {
		listed = append(listed, commandTypeName(cmd))
	}
	slices.Sort(listed)

	if want := declaredCommandTypes(t); !slices.Equal(listed, want) {
		t.Errorf("the lists have\n%v\nwant the types in package command:\n%v", listed, want)
	}
}

// declaredCommandTypes returns the sorted names of the types that implement command.Command.
func declaredCommandTypes(t *testing.T) []string {
	markerMethod := regexp.MustCompile(`(?m)^func \((\w+)\) command\(\)`)
	files, _ := filepath.Glob("../model/command/*.go")

	var names []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range markerMethod.FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	slices.Sort(names)
	return names
}
