// Shows the budgets in the metrics, and names in the log the clients that they hold back.

import type { MetricSample } from '../../common/base/metrics.ts';
import { budgetKinds, clientBudgetKinds } from '../budget/budgets.ts';
import { nameOfClient } from '../budget/client-key.ts';
import { budgetMetrics as metrics } from '../observe/tables/budget-metrics.ts';
import { LogLimiter } from '../server/log-limiter.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';

export function budgetsPart({ ports: { budgets, logger, clock } }: BrokerContext): Part {
  for (const kind of clientBudgetKinds) {
    const budget = budgets[kind];
    const log = new LogLimiter({ logger, clock, linesPerPeriod: 1, periodMs: 10_000 });
    budget.onMeasure = (client, action) =>
      log.warn('a budget holds a client back', () => ({
        budget: kind,
        action,
        ...nameOfClient(client),
        used: budget.used,
        limit: budget.limit,
      }));
  }
  return {
    observe(registry) {
      registry.observe(metrics.used, () => budgetKinds.map((kind) => [[kind], budgets[kind].used]));
      registry.observe(metrics.limit, () => budgetKinds.map((kind) => [[kind], budgets[kind].limit]));
      registry.observe(metrics.measures, () =>
        clientBudgetKinds.flatMap((kind) =>
          Object.entries(budgets[kind].measures).map(
            ([action, count]): MetricSample => [[kind, action], count],
          ),
        ),
      );
    },
  };
}
