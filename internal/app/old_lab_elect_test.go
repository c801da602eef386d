package app_test

import (
	"kstate/model"
)

func partition(tp model.TopicPartition) model.Scope {
	return model.Scope{Subject: model.Subject{Kind: model.PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}}
}
