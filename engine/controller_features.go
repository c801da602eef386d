package engine

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file maintains two cluster-wide znodes: /feature, which holds the finalized feature levels
// that every broker must support (KIP-584), and /latest_producer_id_block.

// maybeSetupFeatureVersioning makes /feature match the inter-broker protocol. Kafka then waits until
// its broker's cache of the znode is up to date, but the engine has no such cache.
// Kafka: KafkaController.maybeSetupFeatureVersioning.
func (kc *controller) maybeSetupFeatureVersioning() error {
	if kc.cfg.IBP == model.NoIBP {
		return nil // processProtocolSettled calls this again once the protocol is known
	}

	want := znode.FinalizedFeatures{
		Version:  kc.cfg.IBP.FeatureZnodeVersion(),
		Status:   znode.FeaturesDisabled,
		Features: map[string]int16{},
	}
	data, _, exists, err := kc.zk.get("get_feature", znode.FeaturePath)
	if err != nil {
		return err
	}
	if kc.cfg.IBP.FeatureVersioning() {
		want.Status = znode.FeaturesEnabled
	}

	write := model.Op{Kind: model.OpCreate, Path: znode.FeaturePath}
	if exists {
		have, err := znode.DecodeFeatures(znode.FeaturePath, data)
		if err != nil {
			return err
		}

		// The finalized levels survive only if feature versioning was enabled and stays enabled.
		if have.Status == znode.FeaturesEnabled && want.Status == znode.FeaturesEnabled {
			want.Features = have.Features
		}
		upToDate := have.Version == want.Version &&
			have.Status == want.Status &&
			maps.Equal(have.Features, want.Features)
		if upToDate {
			kc.updateFeaturesOrThrow(want.Features)
			return nil
		}
		write = model.Op{Kind: model.OpSet, Path: znode.FeaturePath, Version: model.AnyVersion}
	}

	write.Data = znode.EncodeFeatures(want)
	if err := kc.zk.writeOneUnfenced("write_feature", write); err != nil {
		return err
	}
	kc.updateFeaturesOrThrow(want.Features)
	return nil
}

// updateFeaturesOrThrow stores the finalized feature levels in memory. If the controller itself
// doesn't support them all, it logs a warning and ignores them, as in Kafka.
// Kafka: ZkMetadataCache.updateFeaturesOrThrow.
func (kc *controller) updateFeaturesOrThrow(levels map[string]int16) {
	if feature := firstIncompatibleFeature(kc.cfg.Features, levels); feature != "" {
		kc.logf(controllerLogger, model.Warn,
			"finalized features are left aside: the controller itself does not support %s at level %d",
			feature, levels[feature])
		return
	}
	kc.finalizedFeatures = levels
}

// firstIncompatibleFeature returns the first feature, in alphabetical order, whose finalized level is
// not supported, or "" if there is none.
// Kafka: BrokerFeatures.incompatibleFeatures.
func firstIncompatibleFeature(supported map[string]model.VersionRange, finalized map[string]int16) string {
	for _, feature := range slices.Sorted(maps.Keys(finalized)) {
		if !supportsFeatureLevel(supported, feature, finalized[feature]) {
			return feature
		}
	}
	return ""
}

func supportsFeatureLevel(supported map[string]model.VersionRange, feature string, level int16) bool {
	versions, ok := supported[feature]
	return ok && versions.Min <= level && level <= versions.Max
}

// minFeatureLevel is the lowest level at which a feature can be finalized. A downgrade to a lower
// level deletes the feature.
const minFeatureLevel = 1

// processFeatureUpdates handles an UpdateFeatures request. It rejects invalid updates one by one, and
// writes the valid ones to /feature together.
// Kafka: KafkaController.processFeatureUpdates.
func (kc *controller) processFeatureUpdates(ev *model.UpdateFeaturesEvent) error {
	if !kc.isActive() {
		kc.clients.reply(ev.RequestID, &model.UpdateFeaturesResponse{Error: model.ErrNotController})
		return nil
	}

	// Apply the valid updates to a copy of the finalized levels.
	levels := map[string]int16{}
	maps.Copy(levels, kc.finalizedFeatures)
	accepted := map[string]bool{}
	response := &model.UpdateFeaturesResponse{}
	for _, update := range ev.Request.Updates {
		result := model.FeatureResult{Feature: update.Feature}
		problem := kc.validateFeatureUpdate(update)
		switch {
		case problem != "":
			result.Error = model.ErrInvalidRequest
			result.Message = problem
		case update.MaxLevel < minFeatureLevel:
			accepted[update.Feature] = true
			delete(levels, update.Feature)
		default:
			accepted[update.Feature] = true
			levels[update.Feature] = update.MaxLevel
		}
		response.Features = append(response.Features, result)
	}

	if !maps.Equal(levels, kc.finalizedFeatures) {
		data := znode.EncodeFeatures(znode.FinalizedFeatures{
			Version:  kc.cfg.IBP.FeatureZnodeVersion(),
			Status:   znode.FeaturesEnabled,
			Features: levels,
		})
		write := model.Op{Kind: model.OpSet, Path: znode.FeaturePath, Version: model.AnyVersion, Data: data}
		if err := kc.zk.writeOneUnfenced("write_feature", write); err != nil {
			kc.logf(controllerLogger, model.Error, "processing of feature updates failed: %v", err)
			failAcceptedFeatureUpdates(response, accepted, err)
		} else {
			kc.updateFeaturesOrThrow(levels)
		}
	}

	kc.clients.reply(ev.RequestID, response)
	return nil
}

// failAcceptedFeatureUpdates changes the results of the accepted features to report a failed write.
func failAcceptedFeatureUpdates(response *model.UpdateFeaturesResponse, accepted map[string]bool, writeErr error) {
	for i := range response.Features {
		result := &response.Features[i]
		if accepted[result.Feature] {
			result.Error = model.ErrFeatureUpdateFailed
			result.Message = writeErr.Error()
		}
	}
}

// validateFeatureUpdate returns a message that says what is wrong with an update, or "" if it is valid.
// Kafka: KafkaController.validateFeatureUpdate.
func (kc *controller) validateFeatureUpdate(update model.FeatureUpdate) string {
	feature := update.Feature
	if feature == "" {
		return "feature name can not be empty"
	}
	if update.Type < model.Upgrade || update.Type > model.UnsafeDowngrade {
		return "received unknown upgrade type"
	}

	newLevel := update.MaxLevel
	oldLevel, isFinalized := kc.finalizedFeatures[feature]

	// A deletion needs no support from the controller or the brokers.
	if newLevel < minFeatureLevel {
		switch {
		case update.Type == model.Upgrade:
			return fmt.Sprintf("can not provide maxVersionLevel %d less than 1 without a downgrade", newLevel)
		case !isFinalized:
			return fmt.Sprintf("can not delete non-existing finalized feature %s", feature)
		}
		return ""
	}

	// The type of the update must match the direction in which the level changes.
	if isFinalized {
		switch {
		case newLevel == oldLevel:
			return fmt.Sprintf("can not upgrade or downgrade feature %s to the same level %d", feature, oldLevel)
		case newLevel < oldLevel && update.Type != model.SafeDowngrade:
			return fmt.Sprintf("can not downgrade feature %s from %d to %d without a safe downgrade",
				feature, oldLevel, newLevel)
		case newLevel > oldLevel && update.Type != model.Upgrade:
			return fmt.Sprintf("can not upgrade feature %s from %d to %d as a downgrade", feature, oldLevel, newLevel)
		}
	}

	// The controller and every broker must support the new level.
	supported, ok := kc.cfg.Features[feature]
	if !ok {
		return fmt.Sprintf(
			"could not apply finalized feature update: the controller does not support feature %s", feature)
	}
	if newLevel < supported.Min || newLevel > supported.Max {
		return fmt.Sprintf("level %d of feature %s is outside the supported range %d to %d",
			newLevel, feature, supported.Min, supported.Max)
	}
	for _, b := range kc.ctx.Brokers() {
		if !supportsFeatureLevel(b.Features, feature, newLevel) {
			return fmt.Sprintf("broker %d does not support level %d of feature %s", b.ID, newLevel, feature)
		}
	}
	return ""
}

// processAllocateProducerIds grants a broker the next block of producer IDs. Any error goes into the
// response, so the event itself never fails.
// Kafka: KafkaController.processAllocateProducerIds, ZkProducerIdManager.getNewProducerIdBlock.
func (kc *controller) processAllocateProducerIds(ev *model.AllocateProducerIDsEvent) error {
	reject := func(code model.KafkaError) error {
		kc.clients.reply(ev.RequestID, &model.AllocateProducerIDsResponse{Error: code})
		return nil
	}

	broker := kc.ctx.Broker(ev.Request.BrokerID)
	switch {
	case !kc.isActive():
		return reject(model.ErrNotController)
	case broker == nil:
		return reject(model.ErrBrokerIDNotRegistered)
	case broker.Epoch != ev.Request.BrokerEpoch:
		return reject(model.ErrStaleBrokerEpoch)
	}

	block, err := kc.reserveProducerIDBlock(ev.Request.BrokerID)
	if err != nil {
		kc.logf(controllerLogger, model.Error, "producer ids for broker %d: %v", ev.Request.BrokerID, err)
		return reject(kafkaErrorOf(err))
	}
	kc.clients.reply(ev.RequestID, &model.AllocateProducerIDsResponse{Start: block.First, Len: block.Size})
	return nil
}

// reserveProducerIDBlock reserves the block of producer IDs that follows the one in
// /latest_producer_id_block. If somebody else reserves that block first, it tries again.
func (kc *controller) reserveProducerIDBlock(broker int32) (znode.ProducerIDBlock, error) {
	for {
		data, stat, exists, err := kc.zk.get("get_producer_id_block", znode.ProducerIDBlockPath)
		if err != nil {
			return znode.ProducerIDBlock{}, err
		}

		// The znode has no data until the first block, which starts at 0, has been reserved.
		block := znode.ProducerIDBlock{Broker: broker, Size: znode.ProducerIDBlockSize}
		if exists && data != nil {
			block.First, err = firstProducerIDAfter(data)
			if err != nil {
				return znode.ProducerIDBlock{}, err
			}
		}

		results, err := kc.zk.retryRequestsUntilConnected("set_producer_id_block", []model.Op{{
			Kind:    model.OpSet,
			Path:    znode.ProducerIDBlockPath,
			Version: stat.Version,
			Data:    znode.EncodeProducerIDBlock(block),
		}})
		if err != nil {
			return znode.ProducerIDBlock{}, err
		}
		switch code := results[0].Code; code {
		case model.CodeOK:
			return block, nil
		case model.CodeBadVersion:
			continue
		default:
			return znode.ProducerIDBlock{}, &keeperError{code, "set " + znode.ProducerIDBlockPath}
		}
	}
}

// firstProducerIDAfter decodes the data of /latest_producer_id_block and returns the ID that follows
// that block. It returns an error if there is no room for another block.
func firstProducerIDAfter(data []byte) (int64, error) {
	latest, err := znode.DecodeProducerIDBlock(znode.ProducerIDBlockPath, data)
	if err != nil {
		return 0, err
	}
	if latest.Last() > math.MaxInt64-znode.ProducerIDBlockSize {
		return 0, fmt.Errorf("exhausted all producer ids: the last block ends at %d", latest.Last())
	}
	return latest.Last() + 1, nil
}
