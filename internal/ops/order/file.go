package order

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

const (
	kind   = "replica-order"
	format = 1
)

// A File holds a saved replica order, along with its path and the cluster that it belongs to.
type File struct {
	Path      string
	ClusterID string
	SavedAt   string            // informational only
	Finished  bool              // the change has reached its goal
	Order     *model.SavedOrder // nil until Save is called or the file is read

	exists bool // the file is on disk, and kstate may overwrite it
}

type headJSON struct {
	Kind      string `json:"kind"`
	Format    int    `json:"format"`
	ClusterID string `json:"cluster_id"`
	What      string `json:"what"`
	SavedAt   string `json:"saved_at"`
	Finished  bool   `json:"finished"`
}

type partitionJSON struct {
	Topic     string     `json:"topic"`
	Partition *int32     `json:"partition"`
	TopicID   model.Uuid `json:"topic_id,omitzero"`
	Replicas  []int32    `json:"replicas"`
	Reordered [][]int32  `json:"reordered"`
}

// encode writes a partition on each line, so that people can search and edit the file.
func (f *File) encode() ([]byte, error) {
	head, err := json.Marshal(headJSON{kind, format, f.ClusterID, f.Order.What, f.SavedAt, f.Finished})
	if err != nil {
		return nil, err
	}
	out := append(bytes.TrimSuffix(head, []byte("}")), `,"partitions":[`...)
	for i, p := range f.Order.Partitions {
		line, err := json.Marshal(partitionJSON{p.Topic, &p.Partition, p.TopicID, p.Replicas, p.Reordered})
		if err != nil {
			return nil, err
		}
		if i > 0 {
			out = append(out, ',')
		}
		out = append(append(out, '\n'), line...)
	}
	return append(out, "\n]}\n"...), nil
}

// Read parses a saved order file. Errors include the file's name.
func Read(from userfile.Source) (*File, error) {
	text, err := userfile.Read(from, limit.Plan)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", from.Name, err)
	}
	f, err := decode([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", from.Name, err)
	}
	f.Path, f.Order.File, f.exists = from.Name, from.Name, true
	return f, nil
}

// Open reads the saved order file at path.
func Open(path string) (*File, error) { return Read(userfile.Path(path)) }

// withoutLastComma drops the comma that is left when somebody removes the line of the last partition.
func withoutLastComma(data []byte) []byte {
	i := bytes.LastIndexByte(data, ',')
	if i >= 0 && string(bytes.Join(bytes.Fields(data[i+1:]), nil)) == "]}" {
		return slices.Concat(data[:i], data[i+1:])
	}
	return data
}

func decode(data []byte) (*File, error) {
	const other = "it is not a file that kstate elect balance or drain has saved"
	if len(bytes.TrimSpace(data)) == 0 {
		return nil, errors.New("it is empty")
	}
	data = withoutLastComma(data)
	var version struct { // a later format may have other types for the rest
		Kind   string
		Format int
	}
	err := json.Unmarshal(data, &version)
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return nil, userfile.LocateJSONError(data, err)
	}
	switch {
	case version.Kind != kind:
		return nil, fmt.Errorf(`%s: "kind" is not %q`, other, kind)
	case version.Format > format:
		return nil, fmt.Errorf("it has format %d, which a newer kstate has written; this one reads format %d", version.Format, format)
	case version.Format != format:
		return nil, fmt.Errorf(`"format" must be the number %d`, format)
	}
	var whole struct {
		headJSON
		Partitions []partitionJSON `json:"partitions"`
	}
	err = json.Unmarshal(data, &whole)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, fmt.Errorf("line %d: %s cannot be a JSON %s", lineAt(data, wrong.Offset), wrong.Field, wrong.Value)
	}
	if err != nil {
		return nil, err
	}
	if whole.Partitions == nil {
		return nil, errors.New(`"partitions" is missing`)
	}
	list, err := savedPartitions(whole.Partitions)
	return &File{ClusterID: whole.ClusterID, SavedAt: whole.SavedAt, Finished: whole.Finished, Order: &model.SavedOrder{What: whole.What, Partitions: list}}, err
}

func lineAt(data []byte, offset int64) int {
	return 1 + bytes.Count(data[:max(0, min(int(offset), len(data))-1)], []byte("\n"))
}

func savedPartitions(entries []partitionJSON) (list []model.SavedPartition, err error) {
	seen := map[model.TopicPartition]bool{}
	for i, e := range entries {
		if e.Topic == "" || e.Partition == nil {
			return nil, fmt.Errorf("entry %d has no topic or no partition", i+1)
		}
		tp := model.TP(e.Topic, *e.Partition)
		switch {
		case seen[tp]:
			return nil, fmt.Errorf("%s is in it twice", tp)
		case len(e.Replicas) == 0 || model.Repeats(e.Replicas):
			return nil, fmt.Errorf(`%s: "replicas" is empty, or has the same broker twice`, tp)
		case len(e.Reordered) == 0 || slices.ContainsFunc(e.Reordered, func(l []int32) bool { return !leaders.SameReplicas(l, e.Replicas) }):
			return nil, fmt.Errorf(`%s: "reordered" must list other orders of the brokers in "replicas"`, tp)
		}
		seen[tp] = true
		list = append(list, model.SavedPartition{TopicPartition: tp, TopicID: e.TopicID, Replicas: e.Replicas, Reordered: e.Reordered})
	}
	slices.SortFunc(list, func(a, b model.SavedPartition) int { return a.Compare(b.TopicPartition) })
	return list, nil
}
