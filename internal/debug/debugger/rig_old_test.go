package debugger_test

import (
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/model"
)

// These are the older forms of the rig's helpers, for the scripts that still use them.

func (s scripts) run(t *testing.T, mode model.Mode, configure ...func(*debugger.Options)) {
	runScripts(t, rigSetup{mode: mode, configure: configure}, s)
}

var (
	t0Marker          = model.DeleteTopicPath("t0")
	lateMarker        = model.DeleteTopicPath("extra")
	createT0Marker    = clientDeletes("t0")
	createLateMarker  = clientDeletes("extra")
	operatorDeletesT0 = operatorDeletes("t0")
)

func reassign(tp model.TopicPartition, replicas ...int32) action {
	return clientReassigns(tp, replicas)
}
