package engine

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"kstate/model"
)

// maybeSetupFeatureVersioning makes /feature match the inter-broker protocol. Kafka waits here
// until its own cache is up to date, but there is no such cache here.
// Kafka: KafkaController.maybeSetupFeatureVersioning.
func (kc *controller) maybeSetupFeatureVersioning() error {
	if kc.cfg.IBP == model.NoIBP {
		return nil // processProtocolSettled does it later
	}
	want := model.FinalizedFeatures{Version: kc.cfg.IBP.FeatureZnodeVersion(), Status: model.FeaturesDisabled, Features: map[string]int16{}}
	data, _, present, err := kc.zk.get("get_feature", model.FeaturePath)
	if err != nil {
		return err
	}
	enable := kc.cfg.IBP.FeatureVersioning()
	if enable {
		want.Status = model.FeaturesEnabled
	}
	op := model.Op{Kind: model.OpCreate, Path: model.FeaturePath}
	if present {
		have, err := model.DecodeFeatures(model.FeaturePath, data)
		if err != nil {
			return err
		}
		if enable && have.Status == model.FeaturesEnabled {
			want.Features = have.Features
		}
		if have.Version == want.Version && have.Status == want.Status && maps.Equal(have.Features, want.Features) {
			kc.updateFeaturesOrThrow(want.Features)
			return nil
		}
		op.Kind, op.Version = model.OpSet, model.AnyVersion
	}
	op.Data = model.EncodeFeatures(want)
	if err := kc.zk.writePlain("write_feature", op); err != nil {
		return err
	}
	kc.updateFeaturesOrThrow(want.Features)
	return nil
}

// updateFeaturesOrThrow remembers the finalized features, which every broker must support. If the
// controller itself does not support all of them, they are ignored, as in Kafka.
// Kafka: ZkMetadataCache.updateFeaturesOrThrow.
func (kc *controller) updateFeaturesOrThrow(levels map[string]int16) {
	if name := incompatibleFeatures(kc.cfg.Features, levels); name != "" {
		kc.logf(controllerLogger, model.Warn, "finalized features are left aside: the controller itself does not support %s at level %d", name, levels[name])
		return
	}
	kc.finalized = levels
}

// incompatibleFeatures is the first finalized feature that is not in the supported ranges, or
// empty.
// Kafka: BrokerFeatures.incompatibleFeatures.
func incompatibleFeatures(supported map[string]model.VersionRange, finalized map[string]int16) string {
	for _, name := range slices.Sorted(maps.Keys(finalized)) {
		if r, ok := supported[name]; !ok || finalized[name] < r.Min || finalized[name] > r.Max {
			return name
		}
	}
	return ""
}

// processFeatureUpdates writes all valid updates together.
// Kafka: KafkaController.processFeatureUpdates.
func (kc *controller) processFeatureUpdates(ev *model.UpdateFeaturesEvent) error {
	if !kc.isActive() {
		kc.clients.reply(ev.RequestID, &model.UpdateFeaturesResponse{Error: model.ErrNotController})
		return nil
	}
	levels := maps.Clone(kc.finalized)
	if levels == nil {
		levels = map[string]int16{}
	}
	answer := &model.UpdateFeaturesResponse{}
	valid := map[string]bool{}
	for _, u := range ev.Request.Updates {
		r := model.FeatureResult{Feature: u.Feature}
		if why := kc.validateFeatureUpdate(u); why != "" {
			r.Error, r.Message = model.ErrInvalidRequest, why
		} else {
			valid[u.Feature] = true
			if u.MaxLevel < 1 {
				delete(levels, u.Feature)
			} else {
				levels[u.Feature] = u.MaxLevel
			}
		}
		answer.Features = append(answer.Features, r)
	}
	if len(valid) > 0 && !maps.Equal(levels, kc.finalized) {
		err := kc.zk.writePlain("write_feature", model.Op{Kind: model.OpSet, Path: model.FeaturePath, Version: model.AnyVersion,
			Data: model.EncodeFeatures(model.FinalizedFeatures{Version: kc.cfg.IBP.FeatureZnodeVersion(), Status: model.FeaturesEnabled, Features: levels})})
		if err == nil {
			kc.updateFeaturesOrThrow(levels)
		} else {
			kc.logf(controllerLogger, model.Error, "processing of feature updates failed: %v", err)
			for i := range answer.Features {
				if valid[answer.Features[i].Feature] {
					answer.Features[i].Error, answer.Features[i].Message = model.ErrFeatureUpdateFailed, err.Error()
				}
			}
		}
	}
	kc.clients.reply(ev.RequestID, answer)
	return nil
}

// validateFeatureUpdate says what is wrong with an update; empty if nothing is.
// Kafka: KafkaController.validateFeatureUpdate.
func (kc *controller) validateFeatureUpdate(u model.FeatureUpdate) string {
	old, finalized := kc.finalized[u.Feature]
	remove := u.MaxLevel < 1 && u.Type != model.Upgrade
	supported, known := kc.cfg.Features[u.Feature]
	switch {
	case u.Feature == "":
		return "feature name can not be empty"
	case u.Type < model.Upgrade || u.Type > model.UnsafeDowngrade:
		return "received unknown upgrade type"
	case remove && !finalized:
		return fmt.Sprintf("can not delete non-existing finalized feature %s", u.Feature)
	case remove:
		return ""
	case u.MaxLevel < 1:
		return fmt.Sprintf("can not provide maxVersionLevel %d less than 1 without a downgrade", u.MaxLevel)
	case finalized && u.MaxLevel == old:
		return fmt.Sprintf("can not upgrade or downgrade feature %s to the same level %d", u.Feature, old)
	case finalized && u.MaxLevel < old && u.Type != model.SafeDowngrade:
		return fmt.Sprintf("can not downgrade feature %s from %d to %d without a safe downgrade", u.Feature, old, u.MaxLevel)
	case finalized && u.MaxLevel > old && u.Type != model.Upgrade:
		return fmt.Sprintf("can not upgrade feature %s from %d to %d as a downgrade", u.Feature, old, u.MaxLevel)
	case !known:
		return fmt.Sprintf("could not apply finalized feature update: the controller does not support feature %s", u.Feature)
	case u.MaxLevel < supported.Min || u.MaxLevel > supported.Max:
		return fmt.Sprintf("level %d of feature %s is outside the supported range %d to %d", u.MaxLevel, u.Feature, supported.Min, supported.Max)
	}
	for _, b := range kc.ctx.Brokers() {
		if r, ok := b.Features[u.Feature]; !ok || u.MaxLevel < r.Min || u.MaxLevel > r.Max {
			return fmt.Sprintf("broker %d does not support level %d of feature %s", b.ID, u.MaxLevel, u.Feature)
		}
	}
	return ""
}

// processAllocateProducerIds allocates the next block of producer ids.
// Kafka: KafkaController.processAllocateProducerIds,
// ZkProducerIdManager.getNewProducerIdBlock.
func (kc *controller) processAllocateProducerIds(ev *model.AllocateProducerIDsEvent) error {
	refuse := func(code model.KafkaError) error {
		kc.clients.reply(ev.RequestID, &model.AllocateProducerIDsResponse{Error: code})
		return nil
	}
	if !kc.isActive() {
		return refuse(model.ErrNotController)
	}
	b := kc.ctx.Broker(ev.Request.BrokerID)
	switch {
	case b == nil:
		return refuse(model.ErrBrokerIDNotRegistered)
	case b.Epoch != ev.Request.BrokerEpoch:
		return refuse(model.ErrStaleBrokerEpoch)
	}
	block, err := kc.nextProducerIDBlock(ev.Request.BrokerID)
	if err != nil {
		kc.logf(controllerLogger, model.Error, "producer ids for broker %d: %v", ev.Request.BrokerID, err)
		return refuse(kafkaErrorOf(err))
	}
	kc.clients.reply(ev.RequestID, &model.AllocateProducerIDsResponse{Start: block.First, Len: block.Size})
	return nil
}

// nextProducerIDBlock reserves the next block of producer ids. If somebody else is
// faster, it tries again.
func (kc *controller) nextProducerIDBlock(broker int32) (model.ProducerIDBlock, error) {
	for {
		data, stat, present, err := kc.zk.get("get_producer_id_block", model.ProducerIDBlockPath)
		if err != nil {
			return model.ProducerIDBlock{}, err
		}
		next := model.ProducerIDBlock{Broker: broker, Size: model.ProducerIDBlockSize}
		if present && data != nil {
			last, err := model.DecodeProducerIDBlock(model.ProducerIDBlockPath, data)
			if err != nil {
				return next, err
			}
			if last.Last() > math.MaxInt64-model.ProducerIDBlockSize {
				return next, fmt.Errorf("exhausted all producer ids: the last block ends at %d", last.Last())
			}
			next.First = last.Last() + 1
		}
		r, err := kc.zk.retryRequestsUntilConnected("set_producer_id_block", []model.Op{{Kind: model.OpSet, Path: model.ProducerIDBlockPath, Version: stat.Version, Data: model.EncodeProducerIDBlock(next)}})
		if err != nil {
			return next, err
		}
		switch r[0].Code {
		case model.CodeOK:
			return next, nil
		case model.CodeBadVersion:
		default:
			return next, &keeperError{r[0].Code, "set " + model.ProducerIDBlockPath}
		}
	}
}
