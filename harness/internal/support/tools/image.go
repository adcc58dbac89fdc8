package tools

import (
	"context"
	"path"
	"strings"
)

// InspectImage returns what "docker image inspect" prints for an image, in the given format.
//
// An idle Docker Desktop lists its images, but does not find them by name: see
// https://github.com/docker/for-win/issues/14497. InspectImage then takes the image's ID from the list.
func InspectImage(ctx context.Context, name, format string) (string, error) {
	text, err := Output(ctx, "docker", "image", "inspect", "--format", format, name)
	if err == nil {
		return text, nil
	}
	id, errList := Output(ctx, "docker", "image", "ls", "--quiet", "--no-trunc", Tagged(name))
	if errList != nil || id == "" {
		return "", err
	}
	return Output(ctx, "docker", "image", "inspect", "--format", format, id)
}

// Tagged adds the default tag to an image's name that has none. In a list of images, a bare name matches all tags.
func Tagged(name string) string {
	if strings.Contains(path.Base(name), ":") {
		return name
	}
	return name + ":latest"
}
