package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// updateFeaturesAPI handles UpdateFeatures.
func updateFeaturesAPI() api {
	return controllerAPI(upToVersion(2), updateFeaturesToController, updateFeaturesToClient)
}

func updateFeaturesToController(c *call, q *kmsg.UpdateFeaturesRequest) (model.Request, kmsg.Response) {
	if !c.allowedOnCluster(security.Alter) {
		return nil, errorResponse(q, clusterDeniedCode, clusterDeniedText)
	}

	request := &model.UpdateFeatures{}
	for _, u := range q.FeatureUpdates {
		request.Updates = append(request.Updates, model.FeatureUpdate{
			Feature:  u.Feature,
			MaxLevel: u.MaxVersionLevel,
			Type:     upgradeType(q.Version, &u),
		})
	}
	return request, nil
}

func updateFeaturesToClient(_ *call, q *kmsg.UpdateFeaturesRequest, a *model.UpdateFeaturesResponse) kmsg.Response {
	out := q.ResponseKind().(*kmsg.UpdateFeaturesResponse)
	out.ErrorCode = int16(a.Error)
	out.ErrorMessage = errorMessage(a.Error, a.Message)

	for _, f := range a.Features {
		r := kmsg.NewUpdateFeaturesResponseResult()
		r.Feature = f.Feature
		r.ErrorCode = int16(f.Error)
		r.ErrorMessage = errorMessage(f.Error, f.Message)
		out.Results = append(out.Results, r)

		// Version 2 has only a top-level error, so the first feature that failed provides it.
		if q.Version >= 2 && out.ErrorCode == int16(model.ErrNone) {
			out.ErrorCode = r.ErrorCode
			out.ErrorMessage = r.ErrorMessage
		}
	}
	return out
}

// upgradeType returns the kind of change that u asks for. Version 0 only says whether a downgrade
// is allowed. Kafka: UpdateFeaturesRequest.getFeature.
func upgradeType(version int16, u *kmsg.UpdateFeaturesRequestFeatureUpdate) model.FeatureUpgradeType {
	switch {
	case version == 0 && u.AllowDowngrade:
		return model.SafeDowngrade
	case version == 0:
		return model.Upgrade
	case u.UpgradeType < int8(model.Upgrade) || u.UpgradeType > int8(model.UnsafeDowngrade):
		return model.UpgradeUnknown
	}
	return model.FeatureUpgradeType(u.UpgradeType)
}
