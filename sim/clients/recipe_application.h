/* recipe_application.h -- The host's side of a client that runs a recipe: it only keeps the record.
 *
 * The recipe decides everything inside the node (protocol/recipes/recipe.h); its submissions, answers, events and session states
 * become rows like those of any application.
 */
#ifndef SIM_CLIENTS_RECIPE_APPLICATION_H
#define SIM_CLIENTS_RECIPE_APPLICATION_H

#include "sim/record/record.h"
#include "sim/world/application.h"

extern const struct application_calls recipe_application;

/* Records which recipe the node follows, if any, so that the checker can hold it to that. */
void recipe_application_introduce(const struct world *world, uint32_t client, struct record *record);

#endif
