package whatif

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"kstate/internal/util/userfile"
	"kstate/model/finding"
)

// ReadSteps decodes the "steps" field of the JSON document in r and ignores all other fields.
func ReadSteps(r io.Reader) ([]finding.Change, error) {
	var file stepsFile
	if err := decodeStepsFile(r, &file); err != nil {
		return nil, err
	}

	var steps []finding.Change
	for i, listed := range file.Steps {
		step, err := listed.change()
		if err != nil {
			return nil, fmt.Errorf("step %d: %w", i+1, err)
		}
		steps = append(steps, step)
	}
	return steps, nil
}

// neverNull matches the paths in a file of steps at which a null would read as broker 0, or as no partition at all.
// Elsewhere it means that there is no data, or cancels a reassignment.
var neverNull = regexp.MustCompile(`^steps\.\d+\.(partitions|(isr|partitions(\..+)?)\.\d+)$`)

func decodeStepsFile(r io.Reader, file *stepsFile) error {
	var text bytes.Buffer // what was read so far, to locate an error in
	in := userfile.NewJSONDecoder(io.TeeReader(r, &text))

	err := in.Decode(file)
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("steps: the file is empty or cut off")
	case err != nil:
		return fmt.Errorf("steps: %w", userfile.LocateJSONError(text.Bytes(), err))
	}
	if _, err := in.Token(); err != io.EOF {
		return errors.New("steps: there is more text after the JSON object")
	}

	if err := userfile.CheckUniqueKeys[stepsFile](text.Bytes()); err != nil {
		return err
	}
	return userfile.CheckNulls(text.Bytes(), func(path string) bool { return !neverNull.MatchString(path) })
}

type stepsFile struct {
	Steps []listedStep `json:"steps"`
}

// A listedStep is an entry of a file of steps.
type listedStep struct {
	finding.Change
	Broker *int32 `json:"broker"` // a pointer, so that a missing one isn't read as broker 0
}

// actionsOfBrokers are the steps that need a "broker".
var actionsOfBrokers = []string{
	"broker_down", "broker_up", "catch_up", "lose_disk", "remove_logs",
	"stop_replica_response", "leader_and_isr_response", "alter_partition", "controlled_shutdown",
}

// change validates and converts the entry.
func (s listedStep) change() (finding.Change, error) {
	step := s.Change
	switch {
	case s.Broker != nil:
		step.Broker = *s.Broker
	case slices.Contains(actionsOfBrokers, step.Do):
		return step, fmt.Errorf(`%s needs a "broker"`, step.Do)
	}

	used := step.Path + step.Partition + string(step.Partitions) + string(step.Content())
	return step, userfile.CheckValue(used)
}
