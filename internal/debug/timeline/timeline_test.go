package timeline

import (
	"testing"

	"kstate/model"
)

func TestContinueFromThePastIsNotPassedOn(t *testing.T) {
	for seen, passes := range map[*model.Frame]bool{nil: true, {}: true, {Past: &model.Past{}}: false} {
		if got := new(timeline).handleCommand(model.Continue{Seen: seen}); got != passes {
			t.Errorf("passed on: %v, after %+v", got, seen)
		}
	}
}
