package narration

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestConsequenceOfARefusedWrite(t *testing.T) {
	write := &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: model.TopicPartitionStatePath(model.TP("clicks", 0))}}}
	for code, want := range map[model.Code]string{model.CodeOK: "That is written", model.CodeBadVersion: "ZooKeeper refuses"} {
		n := pausedBefore(model.EffectGrain, nil, []model.Step{write, &model.Log{}})
		n.Frame.Forecast.Records[0].Result = &model.Result{Ops: []model.OpResult{{Code: code}}}
		if text := n.Consequence(); !strings.HasPrefix(text, want) {
			t.Errorf("after %s: %s", code, text)
		}
	}
}
