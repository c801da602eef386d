package engine

import (
	"go/types"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// partsUsedBy lists the parts that each part holds, besides the stepper and the settings, in the order of its fields.
var partsUsedBy = map[string][]string{
	"controllerContext":     nil,
	"zkClient":              {"controllerContext"},
	"clients":               nil,
	"eventManager":          {"clients"},
	"delayedAnswers":        {"clients"},
	"channelManager":        {"delayedAnswers"},
	"requestBatch":          {"controllerContext", "channelManager", "delayedAnswers"},
	"partitionStateMachine": {"controllerContext", "zkClient", "requestBatch"},
	"replicaStateMachine":   {"controllerContext", "zkClient", "requestBatch"},
	"topicDeletionManager":  {"controllerContext", "zkClient", "partitionStateMachine", "replicaStateMachine", "one method of controller"},
	"controller": {
		"controllerContext", "zkClient", "clients", "eventManager", "delayedAnswers", "channelManager",
		"partitionStateMachine", "replicaStateMachine", "topicDeletionManager", "requestBatch",
	},
	"adminManager": {"controllerContext", "zkClient", "clients", "delayedAnswers", "topicDeletionManager", "one method of controller"},
}

// partsOf returns a pointer to each part of an engine.
func partsOf(e *Engine) []reflect.Value {
	var parts []reflect.Value
	for _, field := range reflect.ValueOf(e).Elem().Fields() {
		parts = append(parts, field.Addr())
	}
	for _, batch := range e.batches() {
		parts = append(parts, reflect.ValueOf(batch))
	}
	return parts
}

// arrow is a field that points to a part or to an Engine.
type arrow struct {
	name    string // as in partsUsedBy
	pointer reflect.Value
}

// arrowsIn returns the arrows in a value, including those of nested structs.
func arrowsIn(v reflect.Value) []arrow {
	var arrows []arrow
	switch v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			arrows = append(arrows, arrowsIn(field)...)
		}
	case reflect.Interface:
		arrows = arrowsIn(v.Elem())
		if len(arrows) == 1 && v.Type().NumMethod() == 1 {
			arrows[0].name = "one method of " + arrows[0].name
		}
	case reflect.Pointer:
		if target := v.Type().Elem(); isPart(target) || target == reflect.TypeFor[Engine]() {
			arrows = []arrow{{name: target.Name(), pointer: v}}
		}
	}
	return arrows
}

func TestPartsHoldOnlyWhatTheyMayUse(t *testing.T) {
	for _, part := range partsOf(New(DefaultConfig(1))) {
		var used []string
		for _, arrow := range arrowsIn(part.Elem()) {
			if arrow.name != "stepper" && arrow.name != "settings" {
				used = append(used, arrow.name)
			}
		}
		name := part.Type().Elem().Name()
		if !slices.Equal(used, partsUsedBy[name]) {
			t.Errorf("%s holds %q, want %q", name, used, partsUsedBy[name])
		}
	}
}

func TestPartsAreConnectedWithinTheirEngine(t *testing.T) {
	original := New(DefaultConfig(1))
	for maker, e := range map[string]*Engine{"New": original, "Fork": original.Fork()} {
		parts := partsOf(e)
		for _, part := range parts {
			for _, arrow := range arrowsIn(part.Elem()) {
				if !slices.ContainsFunc(parts, arrow.pointer.Equal) {
					t.Errorf("after %s, the %s of %s is not a part of the same engine", maker, arrow.name, part.Type())
				}
			}
		}
	}
}

func TestTypesHaveFewEnoughMethods(t *testing.T) {
	const limit = 150
	functions, _ := engineFunctions(t)
	methods := map[string]int{}
	for _, fn := range functions {
		if fn.Recv != nil {
			receiver := types.ExprString(fn.Recv.List[0].Type)
			methods[strings.TrimPrefix(receiver, "*")]++
		}
	}
	for name, count := range methods {
		if count > limit {
			t.Errorf("%s has %d methods, more than %d: split it by subject", name, count, limit)
		}
	}
}
