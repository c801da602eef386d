package order

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/command"
)

// The values of "kind" and "format" in the files that this version reads and writes.
const (
	fileKind   = "replica-order"
	fileFormat = 1
)

// A File holds a saved replica order, along with its path and the cluster that it belongs to.
type File struct {
	Path      string
	ClusterID string
	SavedAt   string              // informational only
	Order     *command.SavedOrder // nil until Save is called or the file is read

	exists         bool // the file is on disk, and kstate may overwrite it
	hasDefaultPath bool // kstate chose Path, not the operator
}

// headJSON holds the fields of a file that come before the list of partitions.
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

// encode returns the file's JSON. It puts each partition on a line of its own, so that people can
// search and edit the file:
//
//	{"kind":"replica-order",...,"partitions":[
//	{"topic":"orders","partition":0,...},
//	{"topic":"orders","partition":1,...}
//	]}
func (f *File) encode() ([]byte, error) {
	head, err := json.Marshal(headJSON{
		Kind:      fileKind,
		Format:    fileFormat,
		ClusterID: f.ClusterID,
		What:      f.Order.What,
		SavedAt:   f.SavedAt,
		Finished:  f.Order.Finished,
	})
	if err != nil {
		return nil, err
	}

	out := bytes.TrimSuffix(head, []byte("}"))
	out = append(out, `,"partitions":[`...)
	for i, p := range f.Order.Partitions {
		line, err := json.Marshal(partitionJSON{
			Topic:     p.Topic,
			Partition: &p.Partition,
			TopicID:   p.TopicID,
			Replicas:  p.Replicas,
			Reordered: p.Reordered,
		})
		if err != nil {
			return nil, err
		}
		if i > 0 {
			out = append(out, ',')
		}
		out = append(out, '\n')
		out = append(out, line...)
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

	f.Path = from.Name
	f.Order.File = from.Name
	f.exists = true
	return f, nil
}

// Open reads the saved order file at path.
func Open(path string) (*File, error) { return Read(userfile.Path(path)) }

func decode(data []byte) (*File, error) {
	if len(bytes.TrimSpace(data)) == 0 {
		return nil, errors.New("it is empty")
	}
	data = withoutLastComma(data)
	if err := checkFormat(data); err != nil {
		return nil, err
	}

	type fileJSON struct {
		headJSON
		Partitions []partitionJSON `json:"partitions"`
	}
	var whole fileJSON
	err := json.Unmarshal(data, &whole)
	if typeErr, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, fmt.Errorf("line %d: %s cannot be a JSON %s", lineAt(data, typeErr.Offset), typeErr.Field, typeErr.Value)
	}
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(userfile.CheckUniqueKeys[fileJSON](data), userfile.CheckNulls(data, nil)); err != nil {
		return nil, err
	}
	if whole.Partitions == nil {
		return nil, errors.New(`"partitions" is missing`)
	}

	partitions, err := savedPartitions(whole.Partitions)
	if err != nil {
		return nil, err
	}
	return &File{
		ClusterID: whole.ClusterID,
		SavedAt:   whole.SavedAt,
		Order:     &command.SavedOrder{What: whole.What, Partitions: partitions, Finished: whole.Finished},
	}, nil
}

// withoutLastComma drops the comma that is left when somebody removes the line of the last partition.
func withoutLastComma(data []byte) []byte {
	i := bytes.LastIndexByte(data, ',')
	if i < 0 {
		return data
	}
	restWithoutSpaces := bytes.Join(bytes.Fields(data[i+1:]), nil)
	if string(restWithoutSpaces) != "]}" {
		return data
	}
	return slices.Concat(data[:i], data[i+1:])
}

// checkFormat checks that data is JSON of the right kind and format. It decodes only those two
// fields, because a later format may have other types for the rest.
func checkFormat(data []byte) error {
	var version struct {
		Kind   string
		Format int
	}
	err := json.Unmarshal(data, &version)
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return userfile.LocateJSONError(data, err)
	}

	// A field of the wrong type stays zero, and is reported here.
	switch {
	case version.Kind != fileKind:
		return fmt.Errorf(`it is not a file that kstate elect balance or drain has saved: "kind" is not %q`, fileKind)
	case version.Format > fileFormat:
		return fmt.Errorf("it has format %d, which a newer kstate has written; this one reads format %d", version.Format, fileFormat)
	case version.Format != fileFormat:
		return fmt.Errorf(`"format" must be the number %d`, fileFormat)
	}
	return nil
}

// lineAt returns the number of the line on which a decoder stopped after reading offset bytes.
func lineAt(data []byte, offset int64) int {
	lastRead := max(0, min(int(offset), len(data))-1)
	return 1 + bytes.Count(data[:lastRead], []byte("\n"))
}

// savedPartitions validates and converts a file's entries, and sorts them by partition.
func savedPartitions(entries []partitionJSON) (list []command.SavedPartition, err error) {
	seen := map[model.TopicPartition]bool{}
	for i, e := range entries {
		if e.Topic == "" || e.Partition == nil {
			return nil, fmt.Errorf("entry %d has no topic or no partition", i+1)
		}
		if err := userfile.CheckValue(e.Topic); err != nil {
			return nil, fmt.Errorf("the topic of entry %d: %w", i+1, err)
		}

		tp := model.TP(e.Topic, *e.Partition)
		hasOtherBrokers := func(order []int32) bool { return !leaders.SameReplicas(order, e.Replicas) }
		switch {
		case seen[tp]:
			return nil, fmt.Errorf("%s is in it twice", tp)
		case len(e.Replicas) == 0 || model.Repeats(e.Replicas):
			return nil, fmt.Errorf(`%s: "replicas" is empty, or has the same broker twice`, tp)
		case len(e.Reordered) == 0 || slices.ContainsFunc(e.Reordered, hasOtherBrokers):
			return nil, fmt.Errorf(`%s: "reordered" must list other orders of the brokers in "replicas"`, tp)
		}

		seen[tp] = true
		list = append(list,
			command.SavedPartition{TopicPartition: tp, TopicID: e.TopicID, Replicas: e.Replicas, Reordered: e.Reordered})
	}

	slices.SortFunc(list, func(a, b command.SavedPartition) int { return a.Compare(b.TopicPartition) })
	return list, nil
}
