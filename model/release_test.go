package model

import "testing"

func TestRelease(t *testing.T) {
	var unknown Release
	for _, c := range []struct {
		r          Release
		text       string
		has, lacks bool // 3.7
	}{
		{unknown, "0.11.0 to 3.9", false, false},
		{unknown.Since(IBP_2_8_IV0), "2.8 to 3.9", false, false},
		{unknown.Since(IBP_3_7_IV0), "3.7 to 3.9", true, false},
		{unknown.Since(IBP_2_8_IV0).Until(IBP_3_3_IV0), "2.8 to 3.3", false, true},
		{unknown.Until(IBP_2_6_IV0).Since(IBP_2_8_IV0), "2.8 to 3.9", false, false},
		{unknown.Since(LatestIBP).Until(IBP_3_3_IV0), "3.9", true, false},
	} {
		if text, has, lacks := c.r.String(), c.r.Has(IBP_3_7_IV0), c.r.Lacks(IBP_3_7_IV0); text != c.text || has != c.has || lacks != c.lacks {
			t.Errorf("%s has 3.7: %v, lacks it: %v; want %s, %v, %v", text, has, lacks, c.text, c.has, c.lacks)
		}
	}
}
