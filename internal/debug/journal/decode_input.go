package journal

import (
	"encoding/json"
	"fmt"
	"reflect"

	"kstate/model"
)

// inputTypes has every type of input, by the name under which journals store it.
var inputTypes = typesByName[model.Input](
	&model.Started{},
	&model.Stopping{},
	&model.WatchFired{},
	&model.SessionExpired{},
	&model.SessionRenewed{},
	&model.Responded{},
	&model.AlarmRang{},
	&model.Asked{},
	&model.ClientLeft{},
	&model.ZnodeSeen{},
	&model.UncleanEnabled{},
	&model.UncleanDisabled{},
	&model.ProtocolLearned{},
	&model.OperatorElects{},
	&model.OperatorMoves{},
	&model.Remarked{},
	&model.SettingsLearned{},
	&model.OperatorTakesOver{},
	&model.StepDropped{},
)

// requestTypes has every type of request that a client or broker can send to the controller.
var requestTypes = typesByName[model.Request](
	&model.AlterPartition{},
	&model.ControlledShutdown{},
	&model.ElectLeaders{},
	&model.AlterPartitionReassignments{},
	&model.ListPartitionReassignments{},
	&model.AllocateProducerIDs{},
	&model.CreateTopics{},
	&model.DeleteTopics{},
	&model.CreatePartitions{},
	&model.UpdateFeatures{},
)

// typesByName returns the types that the given pointers point to, by their names in a journal. A
// request has its name in Kafka's protocol, and anything else has the name of its Go type.
func typesByName[T any](pointers ...T) map[string]reflect.Type {
	types := map[string]reflect.Type{}
	for _, p := range pointers {
		name := TypeName(p)
		if request, ok := any(p).(model.Request); ok {
			name = request.RequestName()
		}
		types[name] = reflect.TypeOf(p).Elem()
	}
	return types
}

// decodeInput decodes an input to the controller. Most inputs are stored whole in the field "of".
func (rec *Record) decodeInput(line *rawLine) error {
	inputType, ok := inputTypes[line.Input]
	if !ok {
		return fmt.Errorf("the input %q is not known to this kstate", line.Input)
	}
	rec.Input = reflect.New(inputType).Interface().(model.Input)

	switch input := rec.Input.(type) {
	case *model.Responded:
		rec.Of = line.Send
		return decodeResponded(line, input)
	case *model.Asked:
		return decodeAsked(line, input)
	default:
		return json.Unmarshal(line.Of, input)
	}
}

// decodeAsked decodes a request to the controller into asked.
func decodeAsked(line *rawLine, asked *model.Asked) error {
	if err := json.Unmarshal(line.ID, &asked.ID); err != nil {
		return err
	}
	if err := json.Unmarshal(line.From, &asked.From); err != nil {
		return err
	}

	var name string
	if err := json.Unmarshal(line.Ask, &name); err != nil {
		return err
	}
	requestType, ok := requestTypes[name]
	if !ok {
		return fmt.Errorf("the request %q is not known to this kstate", name)
	}
	asked.Request = reflect.New(requestType).Interface().(model.Request)
	return json.Unmarshal(line.Of, asked.Request)
}

// decodeResponded decodes a broker's response into responded. Of the original request, the line
// has only the kind.
func decodeResponded(line *rawLine, responded *model.Responded) error {
	partitions, err := decodePartitionErrors(line.Partitions)
	if err != nil {
		return err
	}

	responded.Broker = line.Broker
	responded.Request = &Request{Of: requestKind(line.Request)}
	responded.Response.Error = model.KafkaError(line.Error)
	responded.Response.Partitions = partitions
	return nil
}

// decodePartitionErrors expands groups of the form [topic, error, partition, ...] into one element
// per partition. The result is nil only if groups is nil or invalid.
func decodePartitionErrors(groups [][]any) ([]model.PartitionError, error) {
	const minGroupLen = 3 // a topic, an error and one partition
	if groups == nil {
		return nil, nil
	}

	partitions := []model.PartitionError{}
	for _, group := range groups {
		if len(group) < minGroupLen {
			return nil, fmt.Errorf("a group of %d", len(group))
		}
		topic, hasTopic := group[0].(string)
		code, hasCode := group[1].(float64)
		if !hasTopic || !hasCode {
			return nil, fmt.Errorf("a group that begins with %v, %v", group[0], group[1])
		}

		for _, element := range group[2:] {
			partition, ok := element.(float64)
			if !ok {
				return nil, fmt.Errorf("the partition %v of %s", element, topic)
			}
			partitions = append(partitions, model.PartitionError{
				TopicPartition: model.TP(topic, int32(partition)),
				Error:          model.KafkaError(code),
			})
		}
	}
	return partitions, nil
}
