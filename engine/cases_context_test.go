package engine

import "kstate/model"

func (b *bench) assign(tp model.TopicPartition, a model.ReplicaAssignment) {
	b.e.ctx.AddTopic(tp.Topic)
	b.e.ctx.UpdateAssignment(tp, a)
}
