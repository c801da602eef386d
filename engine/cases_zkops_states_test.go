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
)

// This file has the operations of zk_operations.json on partition state znodes. Each zkX function
// prepares the znodes that a case describes, calls the engine's ZooKeeper client, and returns the results
// that the case may check. See cases_zkops_test.go.

// sampleState is the content of the state znodes. The cases vary only their versions.
var sampleState = model.LeaderIsrAndControllerEpoch{
	LeaderAndIsr:    model.LeaderAndIsr{Leader: 1, LeaderEpoch: 1, ISR: []int32{1, 2}},
	ControllerEpoch: 1,
}

// parseVersions returns a version for each partition in raw. That is either an object such as
// {"t-0": {"version": 2}}, where field names the inner key, or a list such as ["t-0"] for version 0.
func parseVersions(f *fixture, raw json.RawMessage, field string) map[model.TopicPartition]int32 {
	versions := map[model.TopicPartition]int32{}
	if raw == nil {
		return versions
	}

	var names []string
	if err := json.Unmarshal(raw, &names); err == nil {
		for _, tp := range f.parsePartitions(names) {
			versions[tp] = 0
		}
		return versions
	}

	var objects map[string]map[string]int32
	mustReadCase(f.t, json.Unmarshal, raw, &objects)
	for name, object := range objects {
		versions[f.parsePartition(name)] = object[field]
	}
	return versions
}

func putGivenStates(f *fixture, given *zkGiven) {
	for tp, version := range parseVersions(f, given.States, "version") {
		f.putZnodeWithVersion(model.TopicPartitionStatePath(tp), model.EncodePartitionState(sampleState), version)
	}
}

func zkUpdateStates(f *fixture, given *zkGiven) (Object, error) {
	putGivenStates(f, given)
	var writes []partitionRecord
	for tp, epoch := range parseVersions(f, given.Update, "partition_epoch") {
		writes = append(writes, partitionRecord{tp, sampleState.WithPartitionEpoch(epoch)})
	}
	slices.SortFunc(writes, func(a, b partitionRecord) int { return a.tp.Compare(b.tp) })

	finished, retry, err := f.zk.updateLeaderAndIsr(writes, nil)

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

func zkCreateStates(f *fixture, given *zkGiven) (Object, error) {
	putGivenStates(f, given)
	tps := sortUniquePartitions(f.parsePartitions(given.Create))
	var contents []*model.LeaderIsrAndControllerEpoch
	for _, tp := range tps {
		f.putZnode(model.TopicPath(tp.Topic), nil)
		contents = append(contents, &sampleState)
	}

	results, err := f.zk.createTopicPartitionStatesRaw(tps, contents)

	codes := Object{}
	present := []string{}
	for i, result := range results {
		codes[tps[i].String()] = result.Code.String()
		if path := model.TopicPartitionStatePath(tps[i]); f.exists(path) {
			present = append(present, path)
		}
	}
	return Object{"codes": codes, "present": present}, err
}

func zkGetStates(f *fixture, given *zkGiven) (Object, error) {
	putGivenStates(f, given)
	states, err := f.zk.getTopicPartitionStates(f.parsePartitions(given.Read))
	return Object{"found": SortedNames(slices.Collect(maps.Keys(states)))}, err
}

// zkSetStates performs the case's steps on one state znode, and returns the result of each.
func zkSetStates(f *fixture, given *zkGiven) (Object, error) {
	tp := model.TP("topic1", 0)
	f.putZnode(model.TopicPath(tp.Topic), nil)

	codes := []string{}
	for _, step := range given.Steps {
		code, err := performStateStep(f, tp, step)
		if err != nil {
			return nil, err
		}
		codes = append(codes, code)
	}
	return Object{"codes": codes}, nil
}

// performStateStep performs a step in one of these forms:
//
//	create
//	set missing
//	set expecting version 1
//	set expecting version 1 from another client
func performStateStep(f *fixture, tp model.TopicPartition, step string) (string, error) {
	if step == "create" {
		contents := []*model.LeaderIsrAndControllerEpoch{&sampleState}
		results, err := f.zk.createTopicPartitionStatesRaw([]model.TopicPartition{tp}, contents)
		if err != nil {
			return "", err
		}
		return results[0].Code.String(), nil
	}

	var version int32
	if step != "set missing" {
		if _, err := fmt.Sscanf(step, "set expecting version %d", &version); err != nil {
			return "", err
		}
	}
	if strings.HasSuffix(step, " from another client") {
		write := server.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(sampleState), version)
		result, _ := f.store.Apply(0, write)
		return describeWrite(model.Code(result.Code), result.Stat.Version), nil
	}

	writes := []partitionRecord{{tp, sampleState.WithPartitionEpoch(version)}}
	finished, retry, err := f.zk.updateLeaderAndIsr(writes, nil)
	if err != nil {
		return "", err
	}
	if len(retry) > 0 {
		return "BADVERSION", nil
	}
	return describeWrite(keeperCode(finished[tp].err), finished[tp].leaderAndIsr.PartitionEpoch), nil
}

// zkLeaderUpdatesState writes a state as a leader without AlterPartition does. A version conflict counts
// as a success if the znode already has the wanted content.
func zkLeaderUpdatesState(f *fixture, given *zkGiven) (Object, error) {
	path := model.TopicPartitionStatePath(model.TP("topic1", 0))
	stored := sampleState
	if !given.StoredEqualsWanted {
		stored.ISR = []int32{1}
	}
	f.putZnodeWithVersion(path, model.EncodePartitionState(stored), given.Version)

	wanted := model.EncodePartitionState(sampleState)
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
	return Object{"ok": false, "version": model.AnyVersion}, err
}
