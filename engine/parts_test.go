package engine

import (
	"go/types"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// An Engine consists of parts, such as the controller and the state machines, that point to one another.
// These tests use reflection to keep those dependencies as intended.

// allowedDependencies lists the parts that each part points to, in the order of its fields. Every part
// may also use the stepper and the settings. "one method of X" is an interface with a single method.
var allowedDependencies = map[string][]string{
	"controllerContext":     nil,
	"zkClient":              {"controllerContext"},
	"clients":               nil,
	"eventManager":          {"clients"},
	"delayedAnswers":        {"clients"},
	"channelManager":        {"delayedAnswers"},
	"requestBatch":          {"controllerContext", "channelManager", "delayedAnswers"},
	"partitionStateMachine": {"controllerContext", "zkClient", "requestBatch"},
	"replicaStateMachine":   {"controllerContext", "zkClient", "requestBatch"},
	"topicDeletionManager": {
		"controllerContext", "zkClient", "partitionStateMachine", "replicaStateMachine", "one method of controller",
	},
	"controller": {
		"controllerContext", "zkClient", "clients", "eventManager", "delayedAnswers", "channelManager",
		"partitionStateMachine", "replicaStateMachine", "topicDeletionManager", "requestBatch",
	},
	"adminManager": {
		"controllerContext", "zkClient", "clients", "delayedAnswers", "topicDeletionManager", "one method of controller",
	},
}

func TestPartsHaveOnlyAllowedDependencies(t *testing.T) {
	for _, part := range partsOf(New(DefaultConfig(1))) {
		var got []string
		for _, dep := range dependenciesOf(part.Elem()) {
			if dep.name != "stepper" && dep.name != "settings" {
				got = append(got, dep.name)
			}
		}

		name := part.Type().Elem().Name()
		if want := allowedDependencies[name]; !slices.Equal(got, want) {
			t.Errorf("%s depends on %q, want %q", name, got, want)
		}
	}
}

// A part of a fork must not point back into the original engine.
func TestPartsAreConnectedWithinTheirEngine(t *testing.T) {
	original := New(DefaultConfig(1))
	engines := map[string]*Engine{"New": original, "Fork": original.Fork()}

	for constructor, e := range engines {
		parts := partsOf(e)
		for _, part := range parts {
			for _, dep := range dependenciesOf(part.Elem()) {
				if !slices.ContainsFunc(parts, dep.pointer.Equal) {
					t.Errorf("after %s, the %s of %s is not a part of the same engine", constructor, dep.name, part.Type())
				}
			}
		}
	}
}

func TestNoTypeHasTooManyMethods(t *testing.T) {
	const limit = 150

	functions, _ := engineFunctions(t)
	methodCounts := map[string]int{}
	for _, fn := range functions {
		if fn.Recv != nil {
			receiver := types.ExprString(fn.Recv.List[0].Type)
			methodCounts[strings.TrimPrefix(receiver, "*")]++
		}
	}

	for name, count := range methodCounts {
		if count > limit {
			t.Errorf("%s has %d methods, want at most %d: split it by subject", name, count, limit)
		}
	}
}

// isPart reports whether typ is a part of the engine: the stepper, the settings, or a struct that takes steps.
func isPart(typ reflect.Type) bool {
	if typ.Kind() != reflect.Struct {
		return false
	}
	_, takesSteps := typ.FieldByName("stepper")
	return takesSteps || typ.Name() == "stepper" || typ.Name() == "settings"
}

// partsOf returns a pointer to each part of e.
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

// A dependency is a field that points to a part or to an Engine.
type dependency struct {
	name    string // as in allowedDependencies
	pointer reflect.Value
}

// dependenciesOf returns the dependencies in value, including those of nested structs.
func dependenciesOf(value reflect.Value) []dependency {
	var deps []dependency
	switch value.Kind() {
	case reflect.Struct:
		for _, field := range value.Fields() {
			deps = append(deps, dependenciesOf(field)...)
		}
	case reflect.Interface:
		deps = dependenciesOf(value.Elem())
		if len(deps) == 1 && value.Type().NumMethod() == 1 {
			deps[0].name = "one method of " + deps[0].name
		}
	case reflect.Pointer:
		target := value.Type().Elem()
		if isPart(target) || target == reflect.TypeFor[Engine]() {
			deps = []dependency{{name: target.Name(), pointer: value}}
		}
	}
	return deps
}
