/** The console sessions of the manual are simulated, so they print exactly what their pages show. */
import { withFreshSessions } from '../../../tools/sessions.js';
import { testRequiring } from '../../support/requirements.js';
import { blocks } from '../readme.js';

const test = testRequiring('posix').serial;
const sessions = blocks.filter(({ language }) => language === 'console');

for (const page of new Set(sessions.map((block) => block.page)))
  test(`the sessions of ${page} print what the page shows`, (t) => {
    const shown = sessions
      .filter((block) => block.page === page)
      .map(({ text }) => `\`\`\`console\n${text}\`\`\`\n`)
      .join('');
    t.is(withFreshSessions(shown), shown, 'run node dist/tools/write-docs.js');
  });
