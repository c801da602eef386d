package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the operations of testdata/scenarios/zk_operations.json on partition state znodes.
// Each zkX function prepares the znodes that a case gives, calls the engine's ZooKeeper client (f.zk), and
// returns the results that a case may expect. Its comment shows a sample case. See cases_zkops_test.go.

// sampleState is the content of the state znodes. The cases vary only their versions.
var sampleState = model.LeaderIsrAndControllerEpoch{
	LeaderAndIsr:    model.LeaderAndIsr{Leader: 1, LeaderEpoch: 1, ISR: []int32{1, 2}},
	ControllerEpoch: 1,
}

// noDisplayedIntent stands for the description of a write, which is only for display.
var noDisplayedIntent *model.Intent

// stateVersions gives the versions of state znodes, by partition name.
type stateVersions map[string]stateVersion

type stateVersion struct {
	Version         int32 // that the znode has
	ExpectedVersion int32 `json:"partition_epoch"` // by a write; a partition's epoch is the version of its znode
}

// UnmarshalJSON also accepts a plain list of partitions, as a shorthand for version 0.
func (v *stateVersions) UnmarshalJSON(text []byte) error {
	if text[0] == '{' {
		return json.Unmarshal(text, (*map[string]stateVersion)(v))
	}

	var names []string
	err := json.Unmarshal(text, &names)
	*v = stateVersions{}
	for _, name := range names {
		(*v)[name] = stateVersion{}
	}
	return err
}

func (f *fixture) putSampleStates(states stateVersions) {
	for name, state := range states {
		path := znode.TopicPartitionStatePath(f.parsePartition(name))
		f.putZnodeWithVersion(path, znode.EncodePartitionState(sampleState), state.Version)
	}
}

// zkUpdateStates overwrites state znodes in one batch. Each write succeeds ("ok"), has a version conflict
// ("retry"), or fails.
//
//	given:  {"states": {"t-0": {"version": 1}}, "update": {"t-0": {"partition_epoch": 1}, "u-0": {"partition_epoch": 0}}}
//	expect: {"ok": {"t-0": {"partition_epoch": 2}}, "retry": [], "failed": {"u-0": "NONODE"}}
func zkUpdateStates(f *fixture, c *zkCase) (Object, error) {
	var given struct{ States, Update stateVersions }
	c.readGiven(f.t, &given)
	f.putSampleStates(given.States)
	var writes []partitionRecord
	for name, update := range given.Update {
		state := sampleState.WithPartitionEpoch(update.ExpectedVersion)
		writes = append(writes, partitionRecord{f.parsePartition(name), state})
	}
	slices.SortFunc(writes, func(a, b partitionRecord) int { return a.tp.Compare(b.tp) })

	finished, retry, err := f.zk.updateLeaderAndIsr(writes, noDisplayedIntent)

	succeeded := Object{}
	failed := Object{}
	for tp, result := range finished {
		if result.err == nil {
			succeeded[tp.String()] = Object{"partition_epoch": result.leaderAndIsr.PartitionEpoch}
		} else {
			failed[tp.String()] = zkErrorLabel(result.err)
		}
	}
	return Object{"ok": succeeded, "failed": failed, "retry": SortedNames(retry)}, err
}

// zkCreateStates creates state znodes, and the znodes between them and their topics.
//
//	given:  {"states": {}, "create": ["t-0"]}
//	expect: {"codes": {"t-0": "OK"}, "present": ["/brokers/topics/t/partitions/0/state"]}
func zkCreateStates(f *fixture, c *zkCase) (Object, error) {
	var given struct {
		States stateVersions
		Create []string
	}
	c.readGiven(f.t, &given)
	f.putSampleStates(given.States)
	tps := sortUniquePartitions(f.parsePartitions(given.Create))
	var contents []*model.LeaderIsrAndControllerEpoch
	for _, tp := range tps {
		f.putZnode(znode.TopicPath(tp.Topic), nil)
		contents = append(contents, &sampleState)
	}

	results, err := f.zk.createTopicPartitionStatesRaw(tps, contents)

	codes := Object{}
	present := []string{}
	for i, result := range results {
		codes[tps[i].String()] = result.Code.String()
		if path := znode.TopicPartitionStatePath(tps[i]); f.exists(path) {
			present = append(present, path)
		}
	}
	return Object{"codes": codes, "present": present}, err
}

// zkGetStates reads state znodes in one batch.
//
//	given:  {"states": ["t-0"], "read": ["t-0", "t-2"]}
//	expect: {"found": ["t-0"]}
func zkGetStates(f *fixture, c *zkCase) (Object, error) {
	var given struct {
		States stateVersions
		Read   []string
	}
	c.readGiven(f.t, &given)
	f.putSampleStates(given.States)

	states, err := f.zk.getTopicPartitionStates(f.parsePartitions(given.Read))

	return Object{"found": SortedNames(slices.Collect(maps.Keys(states)))}, err
}

// zkSetStates performs the given steps on one state znode. "codes" describes the outcome of each.
//
//	given:  {"steps": ["set missing", "create", "set expecting version 0"]}
//	expect: {"codes": ["NONODE", "OK", "OK version 1"]}
func zkSetStates(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Steps []string }
	c.readGiven(f.t, &given)
	tp := model.TP("topic1", 0)
	f.putZnode(znode.TopicPath(tp.Topic), nil)

	var outcomes []string
	for _, step := range given.Steps {
		outcome, err := performStateStep(f, tp, step)
		if err != nil {
			return nil, err
		}
		outcomes = append(outcomes, outcome)
	}
	return Object{"codes": outcomes}, nil
}

// performStateStep performs "create", "set missing", or a step such as "set expecting version 1", which may end
// in " from another client".
func performStateStep(f *fixture, tp model.TopicPartition, step string) (outcome string, err error) {
	switch step {
	case "create":
		return createSampleState(f, tp)
	case "set missing":
		return updateSampleState(f, tp, 0)
	}

	var version int32
	if _, err := fmt.Sscanf(step, "set expecting version %d", &version); err != nil {
		return "", fmt.Errorf("unknown step %q", step)
	}
	if strings.HasSuffix(step, " from another client") {
		write := server.Set(znode.TopicPartitionStatePath(tp), znode.EncodePartitionState(sampleState), version)
		result := f.applyAsOtherClient(write)
		return describeWrite(model.Code(result.Code), result.Stat.Version), nil
	}
	return updateSampleState(f, tp, version)
}

func createSampleState(f *fixture, tp model.TopicPartition) (outcome string, err error) {
	contents := []*model.LeaderIsrAndControllerEpoch{&sampleState}
	results, err := f.zk.createTopicPartitionStatesRaw([]model.TopicPartition{tp}, contents)
	if err != nil {
		return "", err
	}
	return results[0].Code.String(), nil
}

func updateSampleState(f *fixture, tp model.TopicPartition, expectedVersion int32) (outcome string, err error) {
	writes := []partitionRecord{{tp, sampleState.WithPartitionEpoch(expectedVersion)}}
	finished, retry, err := f.zk.updateLeaderAndIsr(writes, noDisplayedIntent)
	if err != nil {
		return "", err
	}
	if len(retry) > 0 {
		return "BADVERSION", nil
	}
	return describeWrite(keeperCode(finished[tp].err), finished[tp].leaderAndIsr.PartitionEpoch), nil
}

// zkLeaderUpdatesState writes a state as a leader without AlterPartition does. That is a broker's job, so the
// engine has no function for it. These cases check that the client's conditional write and its read give a
// leader what it needs: a version conflict counts as a success if the znode already has the wanted content.
//
//	given:  {"version": 1, "expected_version": 2, "stored_equals_wanted": true}
//	expect: {"ok": true, "version": 1}
func zkLeaderUpdatesState(f *fixture, c *zkCase) (Object, error) {
	var given struct {
		Version            int32
		ExpectedVersion    int32 `json:"expected_version"`
		StoredEqualsWanted bool  `json:"stored_equals_wanted"`
	}
	c.readGiven(f.t, &given)
	path := znode.TopicPartitionStatePath(model.TP("topic1", 0))
	stored := sampleState
	if !given.StoredEqualsWanted {
		stored.ISR = []int32{1}
	}
	f.putZnodeWithVersion(path, znode.EncodePartitionState(stored), given.Version)

	wanted := znode.EncodePartitionState(sampleState)
	write := model.Op{Kind: model.OpSet, Path: path, Version: given.ExpectedVersion, Data: wanted}
	result, err := f.performOp("leader_update", write)
	if err != nil {
		return nil, err
	}
	if result.Code != model.CodeBadVersion {
		return Object{"ok": result.Code == model.CodeOK, "version": result.Stat.Version}, nil
	}

	data, stat, _, err := f.zk.get("get_state", path)
	if bytes.Equal(data, wanted) {
		return Object{"ok": true, "version": stat.Version}, err
	}
	const versionAfterFailure = -1 // as Kafka reports it
	return Object{"ok": false, "version": versionAfterFailure}, err
}
