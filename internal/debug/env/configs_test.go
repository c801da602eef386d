package env

import (
	"fmt"
	"reflect"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// A configFollower reads config change notifications, and tells the controller about those that affect
// unclean.leader.election.enable.

// A fakeConfigStore is the part of ZooKeeper that holds configs and their change notifications.
type fakeConfigStore struct {
	znodes        map[string][]byte
	notifications []string // the names of the children of /config/changes
	throttledPath string   // reading this znode fails
}

func newFakeConfigStore() *fakeConfigStore { return &fakeConfigStore{znodes: map[string][]byte{}} }

func (s *fakeConfigStore) call(call *model.Call) model.Result {
	op := call.Ops[0]
	data, exists := s.znodes[op.Path]

	var result model.OpResult
	switch {
	case op.Kind == model.OpChildren:
		result.Children = s.notifications
	case op.Path == s.throttledPath:
		result.Code = model.CodeThrottledOp
	case !exists:
		result.Code = model.CodeNoNode
	default:
		result.Data = data
	}
	return model.Result{Ops: []model.OpResult{result}}
}

// setUnclean sets the config of an entity such as "topics/t", or deletes it if value is empty. It also adds
// a notification.
func (s *fakeConfigStore) setUnclean(entity, value string) {
	path := znode.ConfigPath + "/" + entity
	if value == "" {
		delete(s.znodes, path)
	} else {
		s.znodes[path] = znode.EncodeConfig(map[string]string{model.UncleanSetting: value})
	}

	sequence := fmt.Sprintf("%010d", len(s.notifications))
	s.notifications = append(s.notifications, "config_change_"+sequence)
	s.znodes[znode.ConfigChangePath(sequence)] = znode.EncodeConfigChange(entity)
}

// The controller hears of the default only when its own effective value changes. Its own dynamic config
// overrides the one for all brokers, and server.properties applies when neither is set.
func TestConfigFollowerReportsEffectiveUncleanDefault(t *testing.T) {
	const (
		ownBroker  = "brokers/7"
		allBrokers = "brokers/" + znode.DefaultEntity
	)
	store := newFakeConfigStore()
	var got []model.Input
	configs := newConfigFollower(store.call, &Options{
		ControllerID:  7,
		UncleanStatic: true, // as in server.properties
		Unclean:       true,
		OnInput:       func(in model.Input) { got = append(got, in) },
	})
	configs.reload()

	// Each step builds on the previous ones.
	steps := []struct {
		entity string
		value  string // empty to delete the config
		want   []model.Input
	}{
		{entity: ownBroker, value: "false", want: []model.Input{&model.UncleanDisabled{}}},
		{entity: allBrokers, value: "true"}, // overridden by ownBroker
		{entity: "topics/t", value: "true", want: []model.Input{&model.UncleanEnabled{Topic: "t"}}},
		{entity: allBrokers, value: "false"},
		{entity: ownBroker, value: ""}, // allBrokers keeps it disabled
		{entity: allBrokers, value: "", want: []model.Input{&model.UncleanEnabled{}}},
	}
	for _, step := range steps {
		got = nil
		store.setUnclean(step.entity, step.value)
		configs.reload()

		if !reflect.DeepEqual(got, step.want) {
			t.Errorf("after setting %s to %q: got inputs %v, want %v", step.entity, step.value, got, step.want)
		}
	}
}

// A config that can't be read must not be taken for an empty one, or the change would be missed.
func TestConfigFollowerRetriesFailedRead(t *testing.T) {
	store := newFakeConfigStore()
	var got []model.Input
	configs := newConfigFollower(store.call, &Options{OnInput: func(in model.Input) { got = append(got, in) }})
	configs.reload()

	store.setUnclean("topics/t", "true")
	store.throttledPath = znode.TopicConfigPath("t")
	configs.reload()
	store.throttledPath = ""
	configs.reload()

	if want := []model.Input{&model.UncleanEnabled{Topic: "t"}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got inputs %v, want %v", got, want)
	}
}
