package env

import (
	"fmt"
	"reflect"
	"testing"

	"kstate/model"
)

// The controller learns of a default only if it changes for itself: its own value in
// ZooKeeper beats the one for all brokers, and server.properties apply when both are gone.
func TestTheControllerLearnsOfItsDefault(t *testing.T) {
	znodes := map[string][]byte{}
	var changes []string
	do := func(c *model.Call) model.Result {
		op := c.Ops[0]
		data, ok := znodes[op.Path]
		switch {
		case op.Kind == model.OpChildren:
			return model.Result{Ops: []model.OpResult{{Children: changes}}}
		case !ok:
			return model.Result{Ops: []model.OpResult{{Code: model.CodeNoNode}}}
		}
		return model.Result{Ops: []model.OpResult{{Data: data}}}
	}
	var told []model.Input
	c := newConfigFollower(do, &Options{ControllerID: 7, UncleanStatic: true, Unclean: true, OnInput: func(in model.Input) { told = append(told, in) }})
	c.reload()
	for i, step := range []struct {
		entity, value string // no value: it is deleted
		want          model.Input
	}{
		{"brokers/7", "false", &model.UncleanDisabled{}},
		{"brokers/" + model.DefaultEntity, "true", nil},
		{"topics/t", "true", &model.UncleanEnabled{Topic: "t"}},
		{"brokers/" + model.DefaultEntity, "false", nil},
		{"brokers/7", "", nil},
		{"brokers/" + model.DefaultEntity, "", &model.UncleanEnabled{}},
	} {
		path := model.ConfigPath + "/" + step.entity
		if delete(znodes, path); step.value != "" {
			znodes[path] = model.EncodeConfig(map[string]string{model.UncleanSetting: step.value})
		}
		sequence := fmt.Sprintf("%010d", i)
		changes = append(changes, "config_change_"+sequence)
		znodes[model.ConfigChangePath(sequence)] = model.EncodeConfigChange(step.entity)
		told = nil
		c.reload()
		var want []model.Input
		if step.want != nil {
			want = []model.Input{step.want}
		}
		if !reflect.DeepEqual(told, want) {
			t.Errorf("%s = %q: told %v, want %v", step.entity, step.value, told, want)
		}
	}
}

func TestAFailedReadIsNoSetting(t *testing.T) {
	var changes []string
	failing := true
	do := func(c *model.Call) model.Result {
		switch op := c.Ops[0]; {
		case op.Kind == model.OpChildren:
			return model.Result{Ops: []model.OpResult{{Children: changes}}}
		case op.Path != model.TopicConfigPath("t"):
			return model.Result{Ops: []model.OpResult{{Data: model.EncodeConfigChange("topics/t")}}}
		case failing:
			return model.Result{Ops: []model.OpResult{{Code: model.CodeThrottledOp}}}
		}
		return model.Result{Ops: []model.OpResult{{Data: model.EncodeConfig(map[string]string{model.UncleanSetting: "true"})}}}
	}
	var told []model.Input
	c := newConfigFollower(do, &Options{OnInput: func(in model.Input) { told = append(told, in) }})
	c.reload()
	changes = []string{"config_change_0000000000"}
	c.reload()
	failing = false
	c.reload()
	if want := []model.Input{&model.UncleanEnabled{Topic: "t"}}; !reflect.DeepEqual(told, want) {
		t.Errorf("told %v, want %v", told, want)
	}
}
