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
	"kstate/model/znode"
)

// The titles that kafka-reassign-partitions prints before its two plans.
const (
	currentTitle  = "Current partition replica assignment"
	proposedTitle = "Proposed partition reassignment configuration"
)

// Reassignments holds the contents of a kafka-reassign-partitions file.
type Reassignments struct {
	List []znode.PartitionReassignment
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

	proposals := bytes.Count(text, []byte(proposedTitle))
	switch {
	case proposals > 1:
		return out, fmt.Errorf("it has %d proposed plans: leave only one", proposals)
	case proposals == 1:
		out.Proposed = true
		text = proposedPlan(text)
	case bytes.Contains(text, []byte(currentTitle)):
		return out, fmt.Errorf("it has the current assignment, but no %q. To go back to that assignment, give its JSON alone", proposedTitle)
	}

	var file struct {
		Version    *int
		Partitions []listedReassignment
		Topics     json.RawMessage // present in the input for --generate, which is easily given by mistake
	}
	if err := decodeToolFile(text, &file); err != nil {
		return out, fmt.Errorf("%w; an example: %s", err, example)
	}
	switch {
	case file.Partitions == nil && file.Topics != nil:
		return out, errors.New("it lists topics, and no replicas. kafka-reassign-partitions --generate makes a plan of it, and kstate reads what that prints")
	case file.Version != nil && *file.Version != 1:
		return out, errors.New(`"version" must be 1`)
	case file.Partitions == nil:
		return out, errors.New(`it has no "partitions"; an example: ` + example)
	}

	for i, entry := range file.Partitions {
		reassignment, err := entry.reassignment(i)
		if err != nil {
			return out, err
		}
		out.List = append(out.List, reassignment)
	}
	return out, nil
}

// proposedPlan extracts the proposed plan from the output of --generate. It replaces the text before
// the plan with blank lines, so that an error has the right line number.
func proposedPlan(output []byte) []byte {
	before, plan, _ := bytes.Cut(output, []byte(proposedTitle))
	plan = plan[:bytes.LastIndex(plan, []byte("}"))+1] // a shell prompt may follow
	blankLines := bytes.Repeat([]byte("\n"), bytes.Count(before, []byte("\n")))
	return append(blankLines, plan...)
}

// A listedReassignment is an entry of a reassignment file.
type listedReassignment struct {
	listedPartition
	Replicas []*int32 // pointers, so that a null isn't read as broker 0
	LogDirs  []string `json:"log_dirs"`
}

// reassignment validates and converts the entry. Its index in the file is used in errors.
func (e listedReassignment) reassignment(index int) (znode.PartitionReassignment, error) {
	var none znode.PartitionReassignment
	tp, err := e.topicPartition(index)
	if err != nil {
		return none, err
	}
	if err := limit.Replicas.Check(int64(len(e.Replicas))); err != nil {
		return none, fmt.Errorf("%s: %w", tp, err)
	}
	if slices.ContainsFunc(e.LogDirs, func(dir string) bool { return dir != "any" }) {
		return none, fmt.Errorf("%s: kstate cannot move replicas between log directories (log_dirs): use kafka-reassign-partitions", tp)
	}

	reassignment := znode.PartitionReassignment{TopicPartition: tp}
	for _, id := range e.Replicas {
		if id == nil {
			return none, fmt.Errorf("%s: replicas cannot have a JSON null", tp)
		}
		reassignment.Replicas = append(reassignment.Replicas, *id)
	}
	return reassignment, nil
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

	for i, entry := range file.Partitions {
		tp, err := entry.topicPartition(i)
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

// topicPartition validates and converts the entry. Its index in the file is used in errors.
func (e listedPartition) topicPartition(index int) (model.TopicPartition, error) {
	if e.Topic == "" || e.Partition == nil || *e.Partition < 0 {
		return model.TopicPartition{}, fmt.Errorf("entry %d has no topic or no partition", index+1)
	}
	if err := userfile.CheckValue(e.Topic); err != nil {
		return model.TopicPartition{}, fmt.Errorf("the topic of entry %d: %w", index+1, err)
	}
	return model.TP(e.Topic, *e.Partition), nil
}

// decodeToolFile decodes text, which must hold exactly one JSON object, into file.
func decodeToolFile[T any](text []byte, file *T) error {
	d := userfile.NewJSONDecoder(bytes.NewReader(text))
	if err := d.Decode(file); err != nil {
		return explainDecodeError(text, err)
	}

	end := d.InputOffset()
	if _, err := d.Token(); err != io.EOF {
		return fmt.Errorf("there is more text after the JSON object, which ends at byte %d", end)
	}
	return userfile.CheckUniqueKeys[T](text)
}

// explainDecodeError rewords a JSON decoder's error for the user, without the names of Go types.
func explainDecodeError(text []byte, err error) error {
	if limit.Exceeded(err) {
		return err
	}
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return userfile.LocateJSONError(text, err)
	}
	if typeErr, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if typeErr.Field == "" {
			return errors.New("it contains a JSON " + typeErr.Value + ", not an object")
		}
		// Field is a path such as partitions.0.replicas.2, of which the last name is enough.
		path := strings.TrimRight(typeErr.Field, ".0123456789")
		field := path[strings.LastIndexByte(path, '.')+1:]
		return fmt.Errorf("%s cannot be a JSON %.40s", strings.ToLower(field), typeErr.Value)
	}
	if errors.Is(err, io.EOF) {
		return errors.New("it is empty")
	}
	return errors.New("it ends in the middle of the JSON")
}
