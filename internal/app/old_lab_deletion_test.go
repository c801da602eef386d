package app_test

import (
	"strings"

	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// passed collects the states that something goes through.
type passed[K comparable, S comparable] map[K][]S

// kafkasOrder is the order in which Kafka deletes a topic's znodes: first the tree from the
// bottom up, then the config, and last the marker.
func kafkasOrder(topic string, partitions int) []string {
	var out []string
	for n := range int32(partitions) {
		tp := model.TP(topic, n)
		out = append(out, model.TopicPartitionStatePath(tp), model.TopicPartitionPath(tp))
	}
	return append(out, model.TopicPartitionsPath(topic), model.TopicPath(topic), model.TopicConfigPath(topic), model.DeleteTopicPath(topic))
}

// stepTexts returns the texts of all steps of one type that contain part.
func stepTexts[S model.Step](f *model.Frame, part string) []string {
	var out []string
	for _, s := range labtest.Steps[S](f, 0) {
		if text := s.String(); strings.Contains(text, part) {
			out = append(out, text)
		}
	}
	return out
}
