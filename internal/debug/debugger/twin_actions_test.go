package debugger_test

import (
	"fmt"

	"kstate/model"
)

func (s changeArgs) setUnclean(value string) clusterChange {
	topic := pick(s.random, s.tp.Topic, s.tp.Topic, "")
	return clusterChange{fmt.Sprintf("unclean election of %q is set to %q", topic, value), func(c *twinCluster) { c.setUnclean(topic, value) }}
}

// faults strike the first write of a partition's state after the pause.
var faults = map[model.EffectKind]func(changeArgs) clusterChange{
	model.AnswerCode: func(changeArgs) clusterChange { return failsWrite(model.CodeBadVersion) },
	model.LostBefore: func(changeArgs) clusterChange { return failsWrite(model.CodeConnectionLoss) },
}

func failsWrite(code model.Code) clusterChange {
	return clusterChange{fmt.Sprint("the next write of a state gets ", code), func(c *twinCluster) {
		c.world.Fault = func(call *model.Call) *model.Result {
			if !call.Writes() || call.Ops[0].Kind != model.OpSet || model.ParsePath(call.Ops[0].Path).Kind != model.PartitionStateZnode {
				return nil
			}
			c.world.Fault = nil
			failed := &model.Result{Ops: make([]model.OpResult, len(call.Ops))}
			for i := range failed.Ops {
				failed.Ops[i].Code = code
			}
			return failed
		}
	}}
}
