package admin

import (
	"slices"

	"kstate/model"
)

// maxListed is how many partitions or topics a request or a message lists before it counts the rest.
const maxListed = 10

// topicsOf returns the topics of the partitions, sorted and without duplicates.
func topicsOf(partitions []model.TopicPartition) []string {
	var topics []string
	for _, tp := range partitions {
		topics = append(topics, tp.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}
