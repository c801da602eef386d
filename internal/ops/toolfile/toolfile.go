package toolfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// The titles that kafka-reassign-partitions prints before its two plans.
const (
	currentTitle  = "Current partition replica assignment"
	proposedTitle = "Proposed partition reassignment configuration"
)

// Reassignments holds the contents of a kafka-reassign-partitions file.
type Reassignments struct {
	List []model.PartitionReassignment
	// Proposed is true if the file is the output of --generate, in which case List is the proposed
	// plan rather than the current assignment.
	Proposed bool
}

// ReadReassignments parses a reassignment plan, given either as plain JSON or as the full output of
// --generate. Kafka: ReassignPartitionsCommand.parsePartitionReassignmentData.
func ReadReassignments(r io.Reader) (out Reassignments, err error) {
	const example = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}`
	text, err := io.ReadAll(r)
	if err != nil {
		return out, err
	}
	switch n := bytes.Count(text, []byte(proposedTitle)); {
	case n > 1:
		return out, fmt.Errorf("it has %d proposed plans: leave only one", n)
	case n == 1:
		out.Proposed = true
		before, plan, _ := bytes.Cut(text, []byte(proposedTitle))
		plan = plan[:bytes.LastIndex(plan, []byte("}"))+1] // a prompt may follow
		// Blank lines replace the first plan, so that an error has the right line number.
		text = append(bytes.Repeat([]byte("\n"), bytes.Count(before, []byte("\n"))), plan...)
	case bytes.Contains(text, []byte(currentTitle)):
		return out, fmt.Errorf("it has the current assignment, but no %q. To go back to that assignment, give its JSON alone", proposedTitle)
	}
	var file struct {
		Version    *int
		Partitions []struct {
			listedPartition
			Replicas []*int32
			LogDirs  []string `json:"log_dirs"`
		}
		Topics json.RawMessage
	}
	switch err := decodeToolFile(text, &file); {
	case err != nil:
		return out, fmt.Errorf("%w; an example: %s", err, example)
	case file.Partitions == nil && file.Topics != nil:
		return out, errors.New("it lists topics, and no replicas. kafka-reassign-partitions --generate makes a plan of it, and kstate reads what that prints")
	case file.Version != nil && *file.Version != 1:
		return out, errors.New(`"version" must be 1`)
	case file.Partitions == nil:
		return out, errors.New(`it has no "partitions"; an example: ` + example)
	}
	for i, e := range file.Partitions {
		tp, err := e.name(i)
		if err != nil {
			return out, err
		}
		if err := limit.Replicas.Check(int64(len(e.Replicas))); err != nil {
			return out, fmt.Errorf("%s: %w", tp, err)
		}
		if slices.ContainsFunc(e.LogDirs, func(d string) bool { return d != "any" }) {
			return out, fmt.Errorf("%s: kstate cannot move replicas between log directories (log_dirs): use kafka-reassign-partitions", tp)
		}
		move := model.PartitionReassignment{TopicPartition: tp}
		for _, id := range e.Replicas {
			if id == nil {
				return out, fmt.Errorf("%s: replicas cannot have a JSON null", tp)
			}
			move.Replicas = append(move.Replicas, *id)
		}
		out.List = append(out.List, move)
	}
	return out, nil
}

// ReadElection parses a file for kafka-leader-election --path-to-json-file. The returned list is
// sorted, non-empty and free of duplicates. Kafka: LeaderElectionCommand.parseReplicaElectionData.
func ReadElection(r io.Reader) (list []model.TopicPartition, err error) {
	const example = `{"partitions":[{"topic":"t","partition":0}]}`
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	var file struct{ Partitions []listedPartition }
	if err := decodeToolFile(text, &file); err != nil {
		return nil, fmt.Errorf("%w; an example: %s", err, example)
	}
	for i, e := range file.Partitions {
		tp, err := e.name(i)
		if err != nil {
			return nil, err
		}
		list = append(list, tp)
	}
	if len(list) == 0 {
		return nil, errors.New("it lists no partition; an example: " + example)
	}
	slices.SortFunc(list, model.TopicPartition.Compare)
	return slices.Compact(list), nil
}

// A listedPartition identifies a partition in a reassignment or election file.
type listedPartition struct {
	Topic     string
	Partition *int32
}

func (e listedPartition) name(i int) (model.TopicPartition, error) {
	if e.Topic == "" || e.Partition == nil || *e.Partition < 0 {
		return model.TopicPartition{}, fmt.Errorf("entry %d has no topic or no partition", i+1)
	}
	return model.TP(e.Topic, *e.Partition), nil
}

// decodeToolFile has errors that name no type of Go's.
func decodeToolFile(text []byte, file any) error {
	d := userfile.NewJSONDecoder(bytes.NewReader(text))
	err := d.Decode(file)
	wrong, mistyped := errors.AsType[*json.UnmarshalTypeError](err)
	switch _, broken := errors.AsType[*json.SyntaxError](err); {
	case limit.Passed(err):
		return err
	case broken:
		return userfile.LocateJSONError(text, err)
	case mistyped && wrong.Field == "":
		return errors.New("it contains a JSON " + wrong.Value + ", not an object")
	case mistyped:
		return fmt.Errorf("%s cannot be a JSON %.40s", strings.ToLower(wrong.Field[strings.LastIndexByte(wrong.Field, '.')+1:]), wrong.Value)
	case errors.Is(err, io.EOF):
		return errors.New("it is empty")
	case err != nil:
		return errors.New("it ends in the middle of the JSON")
	}
	end := d.InputOffset()
	if _, err := d.Token(); err != io.EOF {
		return fmt.Errorf("there is more text after the JSON object, which ends at byte %d", end)
	}
	return nil
}
